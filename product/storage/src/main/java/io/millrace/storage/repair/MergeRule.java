package io.millrace.storage.repair;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides which of two compacted replicas gives a batch to the repaired log. Pure.
 *
 * <p>A compacted log is right if each record that remains is followed by the tombstone or marker that makes it obsolete. The damaged
 * range has to come from the source. If the source has removed a tombstone there, the older values must go too: so before the damage, the
 * batch with fewer records is taken. If the source has an old value there, its tombstone must follow: so behind the damage, the
 * tombstones and markers of both are kept. The same holds behind a range where the source is damaged itself, and the own batches stay.
 * A value that one replica has removed is obsolete in any case.
 */
final class MergeRule {
    /** The number of records of a batch that compaction has removed. */
    static final int ABSENT = -1;

    private final long firstDamaged;
    private final long lastDamaged;
    private long firstMissing = Long.MAX_VALUE;

    MergeRule(long firstDamaged, long lastDamaged) {
        this.firstDamaged = firstDamaged;
        this.lastDamaged = lastDamaged;
    }

    /** Reports an offset at which the own batches stay, because the source cannot tell. */
    void sourceLacks(long offset) {
        firstMissing = Math.min(firstMissing, offset);
    }

    /** The version of a batch that the repaired log gets. */
    enum Choice {
        OWN,
        SOURCE,
        /** The one with more records if it has a tombstone or a marker, else the one with fewer. */
        KEEP_DELETIONS
    }

    /** Chooses between two versions of a batch, of which one may be absent. Both replicas are intact at this offset. */
    Choice choose(long offset, int ownRecords, int sourceRecords) {
        if (ownRecords == sourceRecords) {
            return Choice.OWN;
        }
        if (offset > lastDamaged || offset > firstMissing) {
            return Choice.KEEP_DELETIONS;
        }
        return offset >= firstDamaged || sourceRecords < ownRecords ? Choice.SOURCE : Choice.OWN;
    }

    /**
     * Returns the order in which segments are replaced, so that the log is right after each of them: those before the damage forwards,
     * those behind it backwards, and the damaged ones last. So a crash leaves damage, and the repair is repeated.
     *
     * @param baseOffsets of all segments, and the offset behind the last one
     * @return indexes of the segments
     */
    List<Integer> order(List<Long> baseOffsets) {
        List<Integer> before = new ArrayList<>();
        List<Integer> behind = new ArrayList<>();
        List<Integer> damaged = new ArrayList<>();
        for (int i = 0; i + 1 < baseOffsets.size(); i++) {
            if (baseOffsets.get(i + 1) <= firstDamaged) {
                before.add(i);
            } else if (baseOffsets.get(i) > lastDamaged) {
                behind.addFirst(i);
            } else {
                damaged.add(i);
            }
        }
        return Stream.of(before, behind, damaged).flatMap(List::stream).toList();
    }
}
