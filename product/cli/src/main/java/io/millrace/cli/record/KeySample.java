package io.millrace.cli.record;

import io.millrace.cli.command.ClientOptions;
import io.millrace.formats.TimeRange;
import io.millrace.sql.FetchedRanges;
import io.millrace.sql.RecordSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** The latest keys of a topic, which show the partitioner of its producers. */
record KeySample(int partitionCount, Set<Key> keys) {
    private static final int PARTITIONS_MAX = 8;
    private static final int RECORDS_PER_PARTITION = 16;

    /** A partitioner that fits by chance less than once in so many topics counts as proven. */
    private static final int ODDS_MIN = 1_000;

    record Key(int partition, Map<KeyPartitioner, Long> hashes) {
        static Key of(int partition, byte[] key) {
            return new Key(
                    partition,
                    Stream.of(KeyPartitioner.values()).collect(Collectors.toMap(each -> each, each -> each.hash(key))));
        }

        boolean fits(KeyPartitioner partitioner, int partitionCount) {
            return Objects.requireNonNull(hashes.get(partitioner)) % partitionCount == partition;
        }
    }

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
                if (start < end && starts.size() < PARTITIONS_MAX) {
                    starts.put(id, Math.max(start, end - RECORDS_PER_PARTITION));
                }
            });
        }
        Set<Key> keys = new HashSet<>();
        try (RecordSource.Cursor latest = new FetchedRanges(
                        starts,
                        ends,
                        TimeRange.ALL,
                        search::openConsumer,
                        Duration.ofMillis(client.timeoutMs()),
                        () -> {})
                .open()) {
            for (var next = latest.next(); next != null; next = latest.next()) {
                // Some clients spread empty keys at random.
                if (next.key() != null && next.key().length > 0) {
                    keys.add(Key.of(next.partition(), next.key()));
                }
            }
        }
        return new KeySample(partitions.size(), keys);
    }

    /** Returns the partitioner that explains all keys, and murmur2 in doubt. Keys may be from before the topic got more partitions. */
    Optional<KeyPartitioner> partitioner() {
        Optional<KeyPartitioner> exact = first(each -> fits(each, partitionCount));
        if (exact.isPresent() && Math.pow(partitionCount, keys.size()) >= ODDS_MIN) {
            return exact;
        }
        Optional<KeyPartitioner> grown =
                first(each -> IntStream.rangeClosed(1, partitionCount).anyMatch(earlier -> fits(each, earlier)));
        return grown.filter(KeyPartitioner.MURMUR2::equals).or(() -> exact).or(() -> grown);
    }

    private boolean fits(KeyPartitioner partitioner, int earlierCount) {
        return keys.stream()
                .allMatch(key -> key.fits(partitioner, partitionCount) || key.fits(partitioner, earlierCount));
    }

    private static Optional<KeyPartitioner> first(Predicate<KeyPartitioner> condition) {
        return Stream.of(KeyPartitioner.values()).filter(condition).findFirst();
    }
}
