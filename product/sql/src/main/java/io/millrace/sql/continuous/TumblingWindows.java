package io.millrace.sql.continuous;

import com.google.common.collect.Maps;
import io.millrace.sql.continuous.chain.UpstreamWatermark;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * Decides which records belong to a window, when a window is complete, and from where a restart reads. It does no I/O.
 *
 * <p>The time of a partition is its highest timestamp so far. A window is complete when it is over in all partitions. It also waits for the
 * records that were stored at the start, and for the watermark of other queries that write the input. Only a record that is older than the end
 * of the last written window is late.
 */
final class TumblingWindows {
    /** An open window holds back the committed offset, so a record cannot wait for ever. This is also the default limit of brokers. */
    static final long FUTURE_MAX_MS = 3_600_000;

    /** A longer time without news from a leader may hide an outage. */
    private static final long OBSERVATION_GAP_MAX_MS = 5_000;

    /** With more open windows, the oldest waits neither for stored records nor for other queries, because each takes memory. */
    private static final int HELD_WINDOWS_MAX = 50_000;

    private static final long NEVER = -1;

    enum Verdict {
        ACCEPTED,
        LATE,
        INVALID_TIME,
        /** The record was written or counted before the restart. */
        REPLAYED
    }

    private record FirstRecord(long offset, long timeBeforeMs) {}

    private static final class Partition {
        /** By the start of each open window, in the order of offsets. */
        final SequencedMap<Long, FirstRecord> firstRecords = new LinkedHashMap<>();

        final long countedUntil;
        long position;
        long timeMs;
        long dropped;

        long storedUntil;
        long quietSinceMs = NEVER;
        long idleAtMs = NEVER;
        long observedAtMs = NEVER;

        Partition(QueryCheckpoint start) {
            position = start.offset();
            timeMs = start.timeMs();
            countedUntil = start.countedUntil();
            dropped = start.dropped();
        }
    }

    private final WindowRules rules;
    private final Map<Integer, Partition> partitions = new HashMap<>();
    private final NavigableSet<Long> open = new TreeSet<>();
    private long writtenUntilMs;
    private long upstreamMs = UpstreamWatermark.UNLIMITED;

    TumblingWindows(WindowRules rules, Map<Integer, QueryCheckpoint> starts) {
        this.rules = rules;
        starts.forEach((index, start) -> partitions.put(index, new Partition(start)));
        writtenUntilMs = starts.values().stream()
                .mapToLong(QueryCheckpoint::writtenUntilMs)
                .max()
                .orElse(0);
    }

    Verdict add(int index, long offset, long timestampMs, long nowMs) {
        Partition partition = partition(index);
        partition.position = offset + 1;
        if (timestampMs < 0 || timestampMs > nowMs + FUTURE_MAX_MS) {
            return drop(partition, offset, Verdict.INVALID_TIME);
        }
        long timeBeforeMs = partition.timeMs;
        boolean isPast = timestampMs <= nowMs; // a producer whose clock is ahead must not make other records late
        if (isPast) {
            partition.timeMs = Math.max(timeBeforeMs, timestampMs);
        }
        long startMs = rules.startOf(timestampMs);
        if (startMs < writtenUntilMs) {
            return drop(partition, offset, Verdict.LATE);
        }
        if (isPast) {
            notIdle(index);
        }
        if (!partition.firstRecords.containsKey(startMs)) {
            partition.firstRecords.put(startMs, new FirstRecord(offset, timeBeforeMs));
            open.add(startMs);
        }
        return Verdict.ACCEPTED;
    }

    private static Verdict drop(Partition partition, long offset, Verdict reason) {
        if (offset < partition.countedUntil) {
            return Verdict.REPLAYED;
        }
        partition.dropped++;
        return reason;
    }

    /** Makes all windows wait until these offsets are read, so that the records before them are counted in any order. */
    void awaitStored(Map<Integer, Long> endOffsets) {
        partitions.forEach((index, partition) -> partition.storedUntil = endOffsets.getOrDefault(index, 0L));
    }

    /** Sets the time before which the records so far include all rows of the queries that write the input. */
    void upstreamAt(long timeMs) {
        upstreamMs = timeMs;
    }

    Map<Integer, Long> positions() {
        return Maps.transformValues(partitions, partition -> partition.position);
    }

    /** Returns true if the oldest open window waits only for the queries that write the input. */
    boolean waitsForUpstream() {
        return isHeld() && !lacksStored() && partitions.values().stream().allMatch(this::hasPassedOldest);
    }

    private boolean isHeld() {
        return !open.isEmpty()
                && open.size() <= HELD_WINDOWS_MAX
                && (open.first() + rules.sizeMs() > upstreamMs || lacksStored());
    }

    private boolean lacksStored() {
        return partitions.values().stream().anyMatch(partition -> partition.position < partition.storedUntil);
    }

    /** After a restart, a record that was accepted beyond the grace period must be read again before its window is written. */
    private boolean hasPassedOldest(Partition partition) {
        return !open.isEmpty()
                && partition.position >= partition.countedUntil
                && rules.isOver(open.first(), Math.max(partition.timeMs, partition.idleAtMs));
    }

    /** Passes transaction markers and aborted records. */
    void advance(int index, long position) {
        partition(index).position = position;
    }

    /** Notes the high watermark that the leader had at this time or later. An open transaction keeps the position below it. */
    void observeEnd(int index, long highWatermark, long atMs) {
        Partition partition = partition(index);
        if (partition.position < highWatermark) {
            notIdle(index);
        } else if (partition.quietSinceMs == NEVER || atMs - partition.observedAtMs > OBSERVATION_GAP_MAX_MS) {
            partition.quietSinceMs = atMs;
        } else if (atMs - partition.quietSinceMs >= rules.idleMs()) {
            partition.idleAtMs = atMs;
        }
        partition.observedAtMs = atMs;
    }

    /** Starts the wait for idleness anew. After an outage, producers need that time to deliver what they have buffered. */
    void notIdle(int index) {
        Partition partition = partition(index);
        partition.quietSinceMs = NEVER;
        partition.idleAtMs = NEVER;
    }

    /** Returns true if the oldest open window does not wait for this partition. */
    boolean isAhead(int index) {
        return !isHeld() && hasPassedOldest(partition(index));
    }

    /** Returns the start of the oldest open window if it is complete. */
    OptionalLong nextComplete() {
        return !isHeld() && partitions.values().stream().allMatch(this::hasPassedOldest)
                ? OptionalLong.of(open.first())
                : OptionalLong.empty();
    }

    /** Closes the window of {@link #nextComplete}. Its rows and the next checkpoints belong in one transaction. */
    void closeOldest() {
        long startMs = open.removeFirst();
        writtenUntilMs = startMs + rules.sizeMs();
        partitions.values().forEach(partition -> partition.firstRecords.remove(startMs));
    }

    Map<Integer, QueryCheckpoint> checkpoints() {
        Map<Integer, QueryCheckpoint> all = new HashMap<>();
        partitions.forEach((index, partition) -> {
            FirstRecord first = partition.firstRecords.isEmpty()
                    ? new FirstRecord(partition.position, partition.timeMs)
                    : partition.firstRecords.firstEntry().getValue();
            long countedUntil = Math.max(partition.countedUntil, partition.position);
            all.put(
                    index,
                    new QueryCheckpoint(
                            first.offset(), first.timeBeforeMs(), writtenUntilMs, countedUntil, partition.dropped));
        });
        return all;
    }

    long dropped() {
        return partitions.values().stream()
                .mapToLong(partition -> partition.dropped)
                .sum();
    }

    private Partition partition(int index) {
        return Objects.requireNonNull(partitions.get(index));
    }
}
