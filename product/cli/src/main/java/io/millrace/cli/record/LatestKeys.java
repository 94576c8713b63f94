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
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** Reads the {@link KeySample} of a topic with a consumer. */
final class LatestKeys {
    private LatestKeys() {}

    static KeySample read(ClientOptions client, List<PartitionInfo> partitions) {
        Map<String, Object> config = ConsumeCommand.consumerConfig(client, null);
        var search = new TimeSearch(config, client.timeoutMs()).withUncommitted();
        List<TopicPartition> sampled = partitions.stream()
                .filter(partition ->
                        partition.leader() != null && !partition.leader().isEmpty())
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .toList();
        Map<TopicPartition, Long> starts = new HashMap<>();
        Map<TopicPartition, Long> ends;
        try (var consumer = search.openConsumer()) {
            ends = consumer.endOffsets(sampled);
            consumer.beginningOffsets(sampled).forEach((id, start) -> {
                long end = ends.getOrDefault(id, start);
                if (start < end && starts.size() < KeySample.PARTITIONS_MAX) {
                    starts.put(id, Math.max(start, end - KeySample.RECORDS_PER_PARTITION));
                }
            });
        }
        Set<KeySample.Key> keys = new HashSet<>();
        try (RecordSource.Cursor latest = new FetchedRanges(
                        starts,
                        ends,
                        TimeRange.ALL,
                        search::openConsumer,
                        Duration.ofMillis(client.timeoutMs()),
                        () -> {})
                .open()) {
            for (var next = latest.next(); next != null; next = latest.next()) {
                KeySample.Key.find(next.partition(), next.key()).ifPresent(keys::add);
            }
        }
        return new KeySample(partitions.size(), keys);
    }
}
