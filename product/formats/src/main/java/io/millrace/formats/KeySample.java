package io.millrace.formats;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The latest keys of a topic, which show the partitioner of its producers. */
public record KeySample(int partitionCount, Set<Key> keys) {
    public static final int PARTITIONS_MAX = 8;
    public static final int RECORDS_PER_PARTITION = 16;

    /** A partitioner that fits by chance less than once in so many topics counts as proven. */
    private static final int ODDS_MIN = 1_000;

    public record Key(int partition, Map<KeyPartitioner, Long> hashes) {
        /** Leaves out an empty key, which some clients spread at random. */
        public static Optional<Key> find(int partition, byte @Nullable [] key) {
            return key == null || key.length == 0 ? Optional.empty() : Optional.of(of(partition, key));
        }

        static Key of(int partition, byte[] key) {
            return new Key(
                    partition,
                    Stream.of(KeyPartitioner.values()).collect(Collectors.toMap(each -> each, each -> each.hash(key))));
        }

        boolean fits(KeyPartitioner partitioner, int partitionCount) {
            return partitionBy(partitioner, partitionCount) == partition;
        }

        int partitionBy(KeyPartitioner partitioner, int partitionCount) {
            return (int) (Objects.requireNonNull(hashes.get(partitioner)) % partitionCount);
        }
    }

    /** Returns the partitioner that explains all keys, and murmur2 in doubt. Keys may be from before the topic got more partitions. */
    public Optional<KeyPartitioner> partitioner() {
        Optional<KeyPartitioner> exact = first(each -> fits(each, partitionCount));
        if (exact.isPresent() && isLarge()) {
            return exact;
        }
        Optional<KeyPartitioner> grown = first(this::fitsAfterGrowth);
        return grown.filter(KeyPartitioner.MURMUR2::equals).or(() -> exact).or(() -> grown);
    }

    /**
     * As {@link #partitioner}, for each key. A few keys can fit both murmur2 before the topic grew, and another partitioner now. A key of
     * the sample then stays in its partition, where a tombstone has to find it.
     */
    public Optional<Function<byte[], KeyPartitioner>> partitionerByKey() {
        Optional<KeyPartitioner> exact = first(each -> fits(each, partitionCount));
        return partitioner().map(likely -> {
            KeyPartitioner ofSample = exact.orElse(likely);
            return key -> ofSample != likely && keys.contains(Key.of(ofSample.partition(key, partitionCount), key))
                    ? ofSample
                    : likely;
        });
    }

    /** Returns the only partitioner that explains the keys, if they are too many to fit it by chance. */
    public Optional<KeyPartitioner> provenPartitioner() {
        List<KeyPartitioner> fitting = all(each -> fits(each, partitionCount));
        return isLarge() && fitting.size() == 1 ? Optional.of(fitting.getFirst()) : Optional.empty();
    }

    /** Returns all partitioners that can have placed the keys. */
    List<KeyPartitioner> candidates() {
        List<KeyPartitioner> exact = all(each -> fits(each, partitionCount));
        return isLarge() && !exact.isEmpty() ? exact : all(this::fitsAfterGrowth);
    }

    private boolean fitsAfterGrowth(KeyPartitioner partitioner) {
        return IntStream.rangeClosed(1, partitionCount).anyMatch(earlier -> fits(partitioner, earlier));
    }

    /** Returns false if the keys are so few that they could fit by chance. */
    boolean isLarge() {
        return Math.pow(partitionCount, keys.size()) >= ODDS_MIN;
    }

    private boolean fits(KeyPartitioner partitioner, int earlierCount) {
        return keys.stream()
                .allMatch(key -> key.fits(partitioner, partitionCount) || key.fits(partitioner, earlierCount));
    }

    private static Optional<KeyPartitioner> first(Predicate<KeyPartitioner> condition) {
        return all(condition).stream().findFirst();
    }

    private static List<KeyPartitioner> all(Predicate<KeyPartitioner> condition) {
        return Stream.of(KeyPartitioner.values()).filter(condition).toList();
    }
}
