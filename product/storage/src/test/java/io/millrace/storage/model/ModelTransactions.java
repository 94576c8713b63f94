package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.Batches.Keyed;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.assertj.core.groups.Tuple;

/**
 * The transactions in the batches of a log. The invariant: a consumer that reads up to the last stable offset, and skips the
 * aborted transactions of the index, reads exactly the committed records.
 */
final class ModelTransactions {
    private static final long FIRST_PRODUCER = 10;

    private final Map<Long, List<OffsetRange>> open = new TreeMap<>();
    private final List<Ended> ended = new ArrayList<>();
    private final BitSet markers = new BitSet();

    /** The role of a batch in its producer's transaction. */
    enum Part {
        NONE,
        RECORDS,
        COMMIT,
        ABORT
    }

    private record Ended(long producerId, List<OffsetRange> ranges, long marker, boolean aborted) {
        long first() {
            return ranges.getFirst().first;
        }
    }

    /** The offsets of a batch. */
    private record OffsetRange(long first, long last) {
        boolean isIn(BitSet present) {
            int next = present.nextSetBit((int) first);
            return next >= 0 && next <= last;
        }
    }

    /** Returns the record of a marker as text. */
    static Keyed marker(long timestampMs, Part part) {
        return new Keyed(0, timestampMs, "\0\0\0" + (part == Part.COMMIT ? "\1" : "\0"), "\0".repeat(6));
    }

    static long producer(Random random) {
        return FIRST_PRODUCER + random.nextInt(3);
    }

    static Part next(Random random) {
        return List.of(Part.RECORDS, Part.RECORDS, Part.RECORDS, Part.COMMIT, Part.ABORT)
                .get(random.nextInt(5));
    }

    /** Adds the next batch of the log. */
    void add(long producerId, long offset, long lastOffset, Part part) {
        if (part == Part.RECORDS) {
            open.computeIfAbsent(producerId, id -> new ArrayList<>()).add(new OffsetRange(offset, lastOffset));
        } else if (part != Part.NONE) {
            markers.set((int) offset);
            List<OffsetRange> ranges = open.remove(producerId);
            if (ranges != null) {
                ended.add(new Ended(producerId, ranges, offset, part == Part.ABORT));
            }
        }
    }

    /** Whether consumers with {@code read_committed} never get a record, because it was aborted or is a marker. */
    boolean isHidden(long offset) {
        return markers.get((int) offset)
                || ended.stream()
                        .filter(Ended::aborted)
                        .flatMap(each -> each.ranges.stream())
                        .anyMatch(span -> span.first <= offset && offset <= span.last);
    }

    /** Returns the first undecided offset, if only markers below a given offset count. */
    long decidedTo(long markersBefore) {
        return stable(markersBefore);
    }

    /** Checks that a transaction with remaining batches, empty or not, also has its marker. */
    void checkMarkers(Set<Long> presentBatches) {
        for (Ended each : ended) {
            boolean some = each.ranges.stream().anyMatch(span -> presentBatches.contains(span.first));
            assertThat(!some || presentBatches.contains(each.marker))
                    .as("%s has a marker because it has batches: %s", each, presentBatches)
                    .isTrue();
        }
    }

    void check(PartitionLog log, Random random, BitSet present) {
        LogPosition committed = random.nextBoolean() ? log.end() : log.durableEnd();
        assertThat(log.stableBefore(committed).offset())
                .as(
                        "last stable offset of %s below %d: open %s, ended %s",
                        log.partition(), committed.offset(), open, ended)
                .isEqualTo(Math.max(stable(committed.offset()), Math.min(log.logStartOffset(), committed.offset())));
        long start = log.logStartOffset();
        long from = start + random.nextInt((int) (log.end().offset() - start) + 1);
        long to = from + random.nextInt((int) (log.end().offset() - from) + 1);
        checkAborted(log, from, to, present);
    }

    /** Checks that the index has all aborted transactions with records in a range, and no committed ones. */
    private void checkAborted(PartitionLog log, long from, long to, BitSet present) {
        List<AbortedRecords> reported = log.abortedTransactions(from, to);
        List<Ended> expected = new ArrayList<>();
        for (Ended each : ended) {
            boolean inRange = each.aborted && each.marker >= from && each.first() < to;
            boolean isReported = reported.stream()
                    .anyMatch(one -> one.producerId() == each.producerId && one.lastOffset() == each.marker);
            boolean needed =
                    each.ranges.stream().anyMatch(span -> span.first < to && span.last >= from && span.isIn(present));
            assertThat(isReported || !inRange || !needed)
                    .as(
                            "%s is among the aborted transactions of %s from %d to %d: %s",
                            each, log.partition(), from, to, reported)
                    .isTrue();
            if (isReported) {
                expected.add(each);
            }
        }
        assertThat(reported)
                .as("aborted transactions of %s from %d to %d", log.partition(), from, to)
                .extracting(AbortedRecords::producerId, AbortedRecords::lastOffset)
                .containsExactlyElementsOf(expected.stream()
                        .map(each -> Tuple.tuple(each.producerId, each.marker))
                        .toList());
        checkSkippedRecords(reported, from, to, present);
    }

    /** Checks that a consumer which skips the reported transactions skips exactly the aborted records. */
    private void checkSkippedRecords(List<AbortedRecords> reported, long from, long to, BitSet present) {
        for (int i = present.nextSetBit((int) from); i >= 0 && i < to; i = present.nextSetBit(i + 1)) {
            int offset = i;
            Ended own = ended.stream()
                    .filter(each -> each.ranges.stream().anyMatch(span -> span.first <= offset && offset <= span.last))
                    .findFirst()
                    .orElse(null);
            boolean skipped = own != null
                    && reported.stream()
                            .anyMatch(one -> one.producerId() == own.producerId
                                    && one.firstOffset() <= offset
                                    && offset <= one.lastOffset());
            assertThat(skipped).as("offset %d is skipped", offset).isEqualTo(own != null && own.aborted);
        }
    }

    private long stable(long committed) {
        long stable = committed;
        for (List<OffsetRange> ranges : open.values()) {
            stable = Math.min(stable, ranges.getFirst().first);
        }
        for (Ended each : ended) {
            stable = each.marker >= committed ? Math.min(stable, each.first()) : stable;
        }
        return stable;
    }
}
