package io.millrace.sql.continuous;

import io.millrace.sql.QueryException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;

/** Prepares the topic into which a continuous query writes. */
final class OutputTopic {
    private OutputTopic() {}

    /**
     * Creates a missing topic with the input's number of partitions.
     *
     * @param hasExplicitStart the user has said where a group without offsets starts
     */
    static void prepare(ContinuousClients clients, Pipeline pipeline, boolean hasExplicitStart) {
        int inputPartitions = clients.consumer().partitionsFor(pipeline.input()).size();
        List<TopicPartition> partitions = clients.consumer().partitionsFor(pipeline.output()).stream()
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .toList();
        // A query commits offsets before its first row. So in this order, a process that has just started causes no
        // false alarm.
        boolean hasRecords = !hasExplicitStart
                && clients.consumer().endOffsets(partitions).values().stream().anyMatch(end -> end > 0);
        GroupCheckpoints group = new GroupCheckpoints(pipeline, clients.offsets(pipeline.group()), inputPartitions);
        if (hasRecords && group.isNew()) {
            throw QueryException.invalid(
                    "The topic '" + pipeline.output() + "' has records, but the group '" + pipeline.group()
                            + "' has no offsets. If they have expired, the query would write its results again."
                            + " Say where to start: --from beginning, --from end or a time.");
        }
        if (partitions.isEmpty()) {
            var topic = new NewTopic(pipeline.output(), Optional.of(inputPartitions), Optional.empty());
            try {
                ContinuousClients.await(
                        clients.admin().createTopics(List.of(topic)).all());
            } catch (TopicExistsException byAnotherProcess) {
                return;
            }
        }
    }
}
