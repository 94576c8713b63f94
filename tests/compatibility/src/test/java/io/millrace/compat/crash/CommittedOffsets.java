package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Checks the committed offsets of a consumer group. */
final class CommittedOffsets {
    private CommittedOffsets() {}

    /** Checks that each partition's committed offset is at least the one whose commit was acknowledged. */
    static void assertNotLost(JavaClients clients, String topic, String group, Map<Integer, Long> acknowledged) {
        try (var admin = clients.admin()) {
            var offsets = done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
            acknowledged.forEach((partition, offset) -> {
                var committed = offsets.get(new TopicPartition(topic, partition));
                assertThat(committed == null ? -1 : committed.offset())
                        .as("committed offset of partition %d", partition)
                        .isGreaterThanOrEqualTo(offset);
            });
        }
    }
}
