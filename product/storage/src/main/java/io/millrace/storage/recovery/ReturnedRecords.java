package io.millrace.storage.recovery;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/**
 * Detects older copies of a log's files with records that were truncated since. Under the leader epochs of the checkpoint, no leader
 * could tell them from the committed records at their offsets.
 *
 * <p>A truncation starts a new segment. So such records either start a segment before the recovery point, or lie in a segment that
 * recovery reads anyway. The epoch of a batch lies outside its checksum: a single wrong one may be a flipped bit, which a check finds.
 */
public final class ReturnedRecords {
    private final Disk disk;
    private final Path log;
    private final NavigableSet<Long> bases;
    private final LeaderEpochs epochs;
    private final long recoveryOffset;

    /** @param bases the base offsets of the log's segments */
    public ReturnedRecords(Disk disk, Path log, NavigableSet<Long> bases, Checkpoint.Point point) {
        this.disk = disk;
        this.log = log;
        this.recoveryOffset = point.recoveryPoint().offset();
        this.bases = bases.headSet(recoveryOffset, false);
        this.epochs = point.epochs();
    }

    /** The offset and the leader epoch of a batch. */
    private record Stamp(long offset, int epoch) {}

    /** Whether the whole directory is such a copy. Then its own list of epochs differs from the checkpoint too. */
    public boolean areWholeDirectory() throws IOException {
        if (bases.isEmpty()) {
            return false;
        }
        try {
            LeaderEpochs listed = listedEpochs(disk, log);
            return !listed.equals(epochs)
                    && firstBatches(bases.last(), 0).stream()
                            .limit(1)
                            .anyMatch(first -> isForeign(first)
                                    && !listed.epochAt(first.offset()).equals(epochs.epochAt(first.offset())));
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return false; // without the list, the segments are judged one by one
        }
    }

    /**
     * Returns the base offsets of such copies among current files. Their wrong epochs begin with the segment. A run of lower epochs
     * that begins within a segment, or lasts to the end of the log, proves nothing unless an epoch should start there: the
     * checkpoint's epoch can be too high, if recovery has read it from a damaged batch.
     */
    List<Long> segments() throws IOException {
        List<Long> returned = new ArrayList<>();
        List<Long> run = new ArrayList<>();
        boolean isProven = false;
        boolean beginsWithSegment = false;
        for (long base : bases) {
            if (!startsWithForeign(base)) {
                if (!run.isEmpty() && hasBatches(base)) {
                    returned.addAll(isProven || beginsWithSegment ? run : List.of());
                    run.clear();
                }
                continue;
            }
            if (run.isEmpty() || (!isProven && epochs.risesAt(base))) {
                returned.addAll(beginsWithSegment ? run : List.of());
                run.clear();
                isProven = epochs.risesAt(base);
                beginsWithSegment = !isProven && followsCurrentBatch(base);
            }
            run.add(base);
        }
        returned.addAll(isProven ? run : List.of());
        return returned;
    }

    /** Whether the previous segment has a current batch at or behind a base offset. */
    boolean isOverlapped(long base) throws IOException {
        return lastBatchBefore(base)
                .filter(last -> last.offset() >= base && !isForeign(last))
                .isPresent();
    }

    /** Whether a segment has a batch, and is no placeholder for lost records. */
    boolean hasBatches(long base) throws IOException {
        return !firstBatches(base, 0).isEmpty();
    }

    private boolean startsWithForeign(long base) throws IOException {
        long knownFrom =
                epochs.starts().isEmpty() ? 0 : epochs.starts().getFirst().offset();
        Long next = bases.higher(base);
        if (next != null && next <= knownFrom) {
            return false;
        }
        // The search for the log start can be long. It pays only if deleted segments are back.
        List<Stamp> first = firstBatches(base, base == bases.first() ? 0 : knownFrom);
        return !first.isEmpty() && first.stream().allMatch(this::isForeign);
    }

    private boolean followsCurrentBatch(long base) throws IOException {
        return lastBatchBefore(base).filter(last -> !isForeign(last)).isPresent();
    }

    /** Reads all headers of the nearest earlier segment that has batches. */
    private Optional<Stamp> lastBatchBefore(long base) throws IOException {
        for (long earlier : bases.headSet(base, false).descendingSet()) {
            Optional<Stamp> last = read(earlier, Optional.empty(), batch -> {
                Stamp stamp = null;
                while (batch.next()) {
                    stamp = new Stamp(batch.baseOffset(), batch.leaderEpoch());
                }
                return Optional.ofNullable(stamp);
            });
            if (last.isPresent()) {
                return last;
            }
        }
        return Optional.empty();
    }

    private boolean isForeign(Stamp batch) {
        return batch.offset() < recoveryOffset
                && batch.epoch() >= 0
                && epochs.epochAt(batch.offset()).orElse(batch.epoch()) != batch.epoch();
    }

    /** Returns the first batch of a segment from an offset on, and the second one if the first is foreign. */
    private List<Stamp> firstBatches(long base, long from) throws IOException {
        return read(base, List.of(), batch -> {
            List<Stamp> stamps = new ArrayList<>();
            while ((stamps.isEmpty() || (stamps.size() == 1 && isForeign(stamps.getFirst()))) && batch.next()) {
                if (batch.baseOffset() >= from && (stamps.isEmpty() || batch.baseOffset() < recoveryOffset)) {
                    stamps.add(new Stamp(batch.baseOffset(), batch.leaderEpoch()));
                }
            }
            return stamps;
        });
    }

    private interface HeaderReader<T> {
        T read(BatchCursor batch) throws IOException;
    }

    private <T> T read(long base, T ifUnreadable, HeaderReader<T> reader) throws IOException {
        try (FileChannel file = disk.openToRead(SegmentName.path(log, base, SegmentName.LOG))) {
            return reader.read(new BatchCursor(file, 0, Math.toIntExact(file.size()), 0));
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return ifUnreadable; // a check finds the unreadable range
        }
    }

    /** Returns the epochs in the file for Kafka's tools. It may lack the latest. */
    static LeaderEpochs listedEpochs(Disk disk, Path log) throws IOException {
        Path file = log.resolve(LeaderEpochs.FILE);
        return disk.exists(file)
                ? LeaderEpochs.ofText(Utils.utf8(CheckedFile.readAll(disk, file)))
                        .orElse(LeaderEpochs.NONE)
                : LeaderEpochs.NONE;
    }
}
