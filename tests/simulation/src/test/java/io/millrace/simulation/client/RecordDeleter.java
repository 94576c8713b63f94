package io.millrace.simulation.client;

import io.millrace.metadata.TopicImage;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.RecordChecker.DeletedRecords;
import io.millrace.simulation.runtime.Timeline;
import java.util.List;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Deletes records that a consumer has read, from time to time. Only acknowledged ones: if a producer sends a deleted batch again, a replica
 * that was created later does not recognize it.
 */
public final class RecordDeleter {
    private static final short VERSION = 2;
    private static final int TIMEOUT_MS = 1_000;

    private final Client client;
    private final PartitionConsumer consumer;
    private final RecordChecker checker;
    private final double share;

    /** @param share the part of the consumed records to delete, from 0 to 1 */
    public RecordDeleter(Client client, PartitionConsumer consumer, RecordChecker checker, double share) {
        this.share = share;
        this.client = client;
        this.consumer = consumer;
        this.checker = checker;
    }

    public void start() {
        Timeline timeline = client.process().timeline();
        client.process()
                .after(
                        timeline.mostlyBetween(100 * Timeline.MILLIS, 2 * Timeline.SECONDS),
                        () -> client.refreshLeaders(this::delete));
    }

    private void delete() {
        int leader = client.leader(consumer.partition()).id();
        if (leader < 0) {
            start();
            return;
        }
        long limit = (long) (consumer.offset() * share);
        long offset = checker.acknowledgedEnd(consumer.partition(), limit);
        checker.onDeletionRequested(consumer.partition(), offset);
        DeleteRecordsTopic topic = new DeleteRecordsTopic().setName(client.topic());
        topic.partitions()
                .add(new DeleteRecordsPartition()
                        .setPartitionIndex(consumer.partition())
                        .setOffset(offset));
        DeleteRecordsRequestData request =
                new DeleteRecordsRequestData().setTopics(List.of(topic)).setTimeoutMs(TIMEOUT_MS);
        client.send(leader, ApiKeys.DELETE_RECORDS, VERSION, request, response -> onResponse(response));
    }

    private void onResponse(@Nullable ApiMessage received) {
        if (received instanceof DeleteRecordsResponseData response) {
            var result =
                    response.topics().iterator().next().partitions().iterator().next();
            if (result.errorCode() == Errors.NONE.code()) {
                checker.onDeleted(consumer.partition(), new DeletedRecords(leaderEpoch(), result.lowWatermark()));
            }
        }
        start();
    }

    /** The current leader epoch. Leaders of this and later epochs know what was deleted. */
    private int leaderEpoch() {
        TopicImage topic = client.cluster().quorum().latest().topics().get(client.topic());
        return topic == null ? 0 : topic.partitions().get(consumer.partition()).leaderEpoch();
    }
}
