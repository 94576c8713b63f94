package io.millrace.sql.continuous;

import io.millrace.sql.QueryException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Prepares the topic into which a continuous query writes. */
final class OutputTopic {
    private static final long DEFAULT_RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    private OutputTopic() {}

    /** Negative if the timestamps of rows do not limit the retention. Kafka's default if the user may not read the configuration. */
    static long retentionMs(ContinuousClients clients, String topic) {
        return config(clients, topic)
                .map(config -> {
                    boolean expires = config.get("cleanup.policy").value().contains("delete")
                            && config.get("message.timestamp.type").value().equals("CreateTime");
                    return expires ? retentionMs(config) : -1;
                })
                .orElse(DEFAULT_RETENTION_MS);
    }

    private static long retentionMs(Config config) {
        return Long.parseLong(config.get("retention.ms").value());
    }

    private static Optional<Config> config(ContinuousClients clients, String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try {
            return Optional.ofNullable(ContinuousClients.await(
                            clients.admin().describeConfigs(List.of(resource)).all())
                    .get(resource));
        } catch (TopicAuthorizationException withoutDescribeConfigs) {
            return Optional.empty();
        }
    }

    /**
     * Creates a missing topic with the input's number of partitions. It also gets a long retention of the input, because rows keep their times.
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
            config(clients, pipeline.input())
                    .map(OutputTopic::retentionMs)
                    .filter(ms -> ms < 0 || ms > DEFAULT_RETENTION_MS)
                    .ifPresent(ms -> topic.configs(Map.of("retention.ms", ms.toString())));
            try {
                ContinuousClients.await(
                        clients.admin().createTopics(List.of(topic)).all());
            } catch (TopicExistsException byAnotherProcess) {
                return;
            }
        }
    }
}
