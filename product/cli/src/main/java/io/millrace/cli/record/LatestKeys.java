package io.millrace.cli.record;

import io.millrace.cli.command.ClientOptions;
import io.millrace.formats.KeySample;
import io.millrace.formats.TimeRange;
import io.millrace.sql.FetchedRanges;
import io.millrace.sql.RecordSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** Reads the keys of a topic with a consumer: its {@link KeySample}, or all. */
final class LatestKeys {
    private LatestKeys() {}

    static KeySample read(ClientOptions client, List<PartitionInfo> partitions) {
        List<PartitionInfo> online = partitions.stream()
                .filter(partition ->
                        partition.leader() != null && !partition.leader().isEmpty())
                .toList();
        Set<KeySample.Key> keys = new HashSet<>();
        read(
                client,
                online,
                KeySample.PARTITIONS_MAX,
                KeySample.RECORDS_PER_PARTITION,
                (key, partition) -> KeySample.Key.find(partition, key).ifPresent(keys::add));
        return new KeySample(partitions.size(), keys);
    }

    /** Passes on the key of each record, with its partition. */
    static void readAll(ClientOptions client, List<PartitionInfo> partitions, ObjIntConsumer<byte[]> action) {
        read(client, partitions, partitions.size(), Long.MAX_VALUE, action);
    }

    private static void read(
            ClientOptions client,
            List<PartitionInfo> partitions,
            int partitionsMax,
            long recordsPerPartition,
            ObjIntConsumer<byte[]> action) {
        Map<String, Object> config = ConsumeCommand.consumerConfig(client, null);
        var search = new TimeSearch(config, client.timeoutMs()).withUncommitted();
        List<TopicPartition> sampled = partitions.stream()
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .toList();
        Map<TopicPartition, Long> starts = new HashMap<>();
        Map<TopicPartition, Long> ends;
        try (var consumer = search.openConsumer()) {
            ends = consumer.endOffsets(sampled);
            consumer.beginningOffsets(sampled).forEach((id, start) -> {
                long end = ends.getOrDefault(id, start);
                if (start < end && starts.size() < partitionsMax) {
                    starts.put(id, Math.max(start, end - recordsPerPartition));
                }
            });
        }
        try (RecordSource.Cursor latest = new FetchedRanges(
                        starts,
                        ends,
                        TimeRange.ALL,
                        search::openConsumer,
                        Duration.ofMillis(client.timeoutMs()),
                        () -> {})
                .open()) {
            for (var next = latest.next(); next != null; next = latest.next()) {
                if (next.key() != null) {
                    action.accept(next.key(), next.partition());
                }
            }
        }
    }
}
