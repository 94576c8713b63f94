package io.millrace.formats;

import com.google.common.hash.Hashing;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys that are in two partitions, as after a topic has gained partitions. Such records have no order, and their timestamps prove none,
 * so a copy could let an old value replace the latest one. One pass over the records checks as many keys as fit the memory: those with the
 * lowest hashes that no earlier pass has checked.
 */
public final class SplitKeys {
    private static final int BYTES_PER_KEY = 80;

    private final long keysMax;
    private final NavigableMap<Long, Integer> partitionsByHash = new TreeMap<>();
    private long firstHash = Long.MIN_VALUE;
    private long lastHash = Long.MAX_VALUE;

    /** Takes up to a quarter of the heap. */
    public SplitKeys() {
        this(Runtime.getRuntime().maxMemory() / 4 / BYTES_PER_KEY);
    }

    SplitKeys(long keysMax) {
        this.keysMax = keysMax;
    }

    /**
     * Returns a sentence that says why a copy between the topics has to keep the order of each key, unless none of them is compacted.
     *
     * @param policies gives the {@code cleanup.policy} of a topic, or null if the user may not read it
     */
    public static Optional<String> needForOrder(List<String> topics, Function<String, @Nullable String> policies) {
        for (String topic : topics) {
            String policy = policies.apply(topic);
            if (policy == null) {
                return Optional.of("Topic " + topic + " may be compacted: you lack DescribeConfigs on it.");
            }
            if (policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
                return Optional.of("Topic " + topic + " is compacted, so an old value could replace the latest one.");
            }
        }
        return Optional.empty();
    }

    /** Returns another partition in which this pass has seen the key. */
    public OptionalInt add(byte[] key, int partition) {
        long hash = hash(key);
        if (hash < firstHash || hash > lastHash) {
            return OptionalInt.empty();
        }
        Integer first = partitionsByHash.putIfAbsent(hash, partition);
        if (partitionsByHash.size() > keysMax) {
            partitionsByHash.pollLastEntry();
            lastHash = partitionsByHash.lastKey();
        }
        return first == null || first == partition ? OptionalInt.empty() : OptionalInt.of(first);
    }

    /** Returns the partition in which this pass has seen the key first. */
    public OptionalInt partitionOf(byte[] key) {
        Integer partition = partitionsByHash.get(hash(key));
        return partition == null ? OptionalInt.empty() : OptionalInt.of(partition);
    }

    private static long hash(byte[] key) {
        return Hashing.farmHashFingerprint64().hashBytes(key).asLong();
    }

    /** Starts another pass, or returns false if all keys are checked. */
    public boolean nextPass() {
        if (lastHash == Long.MAX_VALUE) {
            return false;
        }
        partitionsByHash.clear();
        firstHash = lastHash + 1;
        lastHash = Long.MAX_VALUE;
        return true;
    }
}
