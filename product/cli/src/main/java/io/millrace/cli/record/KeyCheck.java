package io.millrace.cli.record;

import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Examines the keys of all originals before a copy of the first one is sent. It commits no offset. */
interface KeyCheck extends RecordDestination {
    /** Returns true if the originals have to be read again. */
    boolean nextPass();

    @Override
    default boolean flush() {
        return true;
    }

    @Override
    default Map<TopicPartition, OffsetAndMetadata> delivered(Map<TopicPartition, OffsetAndMetadata> accepted) {
        return Map.of();
    }
}
