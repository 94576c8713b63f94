package io.millrace.coordinator.share;

import java.util.ArrayList;
import java.util.List;

/**
 * The persistent delivery state of one share-partition.
 *
 * @param snapshotEpoch counts the snapshots
 * @param stateEpoch increases when an administrator sets the start offset. Writes with an older epoch are rejected
 * @param leaderEpoch of the partition's leader that has last read the state. Older leaders are rejected
 * @param startOffset first record that is not finished; {@link #NO_OFFSET} before the partition was first read
 * @param finishedCount number of records behind the start offset whose delivery is complete; -1 if unknown
 * @param batches records behind the start offset, sorted. The group has not received those that are missing
 */
public record ShareState(
        int snapshotEpoch,
        int stateEpoch,
        int leaderEpoch,
        long startOffset,
        int finishedCount,
        long createdMs,
        long writtenMs,
        List<StateBatch> batches) {
    public static final long NO_OFFSET = -1;

    /** The state of a partition that the group has never read. */
    public static final ShareState NONE = new ShareState(0, 0, 0, NO_OFFSET, -1, 0, 0, List.of());

    public ShareState {
        batches = List.copyOf(batches);
    }

    /** The value of a batch that does not depend on its offsets. */
    private record Delivery(byte state, short count) {
        /** Grows with each change of a record: its deliveries, then the wait for a dead letter, then its end. */
        int progress() {
            return switch (state) {
                case StateBatch.ACKNOWLEDGED, StateBatch.ARCHIVED -> Short.MAX_VALUE + 2;
                case StateBatch.ARCHIVING -> Short.MAX_VALUE + 1;
                default -> count;
            };
        }
    }

    /**
     * Merges newer batches into the state. The newer ones apply where they overlap, but no record returns to an earlier state and
     * the start offset does not move back: the broker may have sent a write again, and the first one arrives last.
     */
    ShareState merge(
            int newLeaderEpoch, long newStartOffset, int newFinishedCount, List<StateBatch> newer, long nowMs) {
        long start = Math.max(startOffset, newStartOffset);
        OffsetRanges<Delivery> merged = new OffsetRanges<>();
        batches.forEach(batch -> put(merged, batch));
        for (StateBatch batch : newer) {
            int progress = new Delivery(batch.deliveryState(), batch.deliveryCount()).progress();
            List<OffsetRanges.Range<Delivery>> kept = merged.between(batch.firstOffset(), batch.lastOffset()).stream()
                    .filter(range -> range.value().progress() >= progress)
                    .toList();
            put(merged, batch);
            kept.forEach(range -> merged.put(range.first(), range.last(), range.value()));
        }
        List<StateBatch> result = new ArrayList<>();
        merged.between(Math.max(0, start), Long.MAX_VALUE - 1)
                .forEach(range -> result.add(new StateBatch(
                        range.first(),
                        range.last(),
                        range.value().state(),
                        range.value().count())));
        return new ShareState(
                snapshotEpoch + 1, stateEpoch, newLeaderEpoch, start, newFinishedCount, createdMs, nowMs, result);
    }

    private static void put(OffsetRanges<Delivery> ranges, StateBatch batch) {
        ranges.put(batch.firstOffset(), batch.lastOffset(), new Delivery(batch.deliveryState(), batch.deliveryCount()));
    }
}
