package io.millrace.find.filter;

import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the blocks of the logs that this broker has searched, within a number of bytes. The collector may drop them when the heap is short.
 *
 * <p>A full cache drops only the logs that no search has used for a while, and otherwise refuses new blocks. Dropping the least recently used
 * ones would leave a search of more data than fits without any hit. Safe for any thread.
 */
public final class FilterCache {
    static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final int LOG_BYTES = 300;

    private final long bytesMax;
    private final LongSupplier nanoTime;

    /** The least recently used first. Guarded by this object, as the field below. */
    private final LinkedHashMap<TopicIdPartition, CachedLog> logs = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /**
     * The committed records of a log keep their offsets while this stays equal.
     *
     * @param history see {@link io.millrace.storage.PartitionLog#history}
     */
    public record Version(TopicIdPartition partition, int leaderEpoch, Object history) {}

    private static final class CachedLog {
        final Version version;
        final SoftReference<NavigableMap<Long, FilteredBlock>> blocks;
        long bytes = LOG_BYTES;
        long usedNanos;

        CachedLog(Version version, NavigableMap<Long, FilteredBlock> blocks) {
            this.version = version;
            this.blocks = new SoftReference<>(blocks);
        }
    }

    public FilterCache(long bytesMax, LongSupplier nanoTime) {
        this.bytesMax = bytesMax;
        this.nanoTime = nanoTime;
    }

    /** Returns the first block that ends behind an offset. */
    public synchronized Optional<FilteredBlock> firstFrom(Version version, long offset) {
        NavigableMap<Long, FilteredBlock> blocks = blocksOf(version);
        return Optional.ofNullable(blocks == null ? null : blocks.higherEntry(offset))
                .map(Map.Entry::getValue);
    }

    /** Adds a block if there is room. It replaces those that it overlaps, and those before the start of the log. */
    public synchronized void put(Version version, FilteredBlock block, long logStartOffset) {
        NavigableMap<Long, FilteredBlock> blocks = blocksOf(version);
        if (blocks == null) {
            if (!makeRoom(LOG_BYTES + block.heapBytes())) {
                return;
            }
            blocks = new TreeMap<>();
            logs.put(version.partition(), new CachedLog(version, blocks));
            bytes += LOG_BYTES;
        }
        CachedLog log = Objects.requireNonNull(logs.get(version.partition()));
        log.usedNanos = nanoTime.getAsLong();
        removeWhile(log, blocks, Long.MIN_VALUE, each -> each.endOffset() <= logStartOffset);
        removeWhile(log, blocks, block.startOffset(), each -> each.startOffset() < block.endOffset());
        if (makeRoom(block.heapBytes())) {
            blocks.put(block.endOffset(), block);
            resize(log, block.heapBytes());
        }
    }

    /** Returns the blocks by their end offsets. Drops those of another version. */
    private @Nullable NavigableMap<Long, FilteredBlock> blocksOf(Version version) {
        CachedLog log = logs.get(version.partition());
        if (log == null) {
            return null;
        }
        NavigableMap<Long, FilteredBlock> blocks = log.blocks.get();
        if (blocks == null || !log.version.equals(version)) {
            logs.remove(version.partition());
            bytes -= log.bytes;
            return null;
        }
        log.usedNanos = nanoTime.getAsLong();
        return blocks;
    }

    private void removeWhile(
            CachedLog log, NavigableMap<Long, FilteredBlock> blocks, long offset, Predicate<FilteredBlock> condition) {
        for (var next = blocks.higherEntry(offset);
                next != null && condition.test(next.getValue());
                next = blocks.higherEntry(offset)) {
            blocks.remove(next.getKey());
            resize(log, -next.getValue().heapBytes());
        }
    }

    private void resize(CachedLog log, long change) {
        log.bytes += change;
        bytes += change;
    }

    private boolean makeRoom(long needed) {
        while (bytes + needed > bytesMax
                && !logs.isEmpty()
                && nanoTime.getAsLong() - logs.firstEntry().getValue().usedNanos >= IDLE_NANOS) {
            bytes -= logs.pollFirstEntry().getValue().bytes;
        }
        return bytes + needed <= bytesMax;
    }

    synchronized long sizeInBytes() {
        return bytes;
    }
}
