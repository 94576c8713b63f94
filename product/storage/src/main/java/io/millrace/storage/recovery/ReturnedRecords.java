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
                    && firstBatches(bases.last()).stream()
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
     * Returns the base offsets of such copies among current files. They begin where a leader epoch starts, and have another one.
     * Elsewhere a lower epoch proves nothing, because Kafka has written logs with falling epochs.
     */
    List<Long> segments() throws IOException {
        List<Long> returned = new ArrayList<>();
        boolean followsReturned = false;
        for (long base : bases) {
            List<Stamp> first = followsReturned || epochs.risesAt(base) ? firstBatches(base) : List.of();
            followsReturned = !first.isEmpty()
                    && first.getFirst().offset() == base
                    && first.stream().allMatch(this::isForeign);
            if (followsReturned) {
                returned.add(base);
            }
        }
        return returned;
    }

    private boolean isForeign(Stamp batch) {
        return batch.offset() < recoveryOffset
                && batch.epoch() >= 0
                && epochs.epochAt(batch.offset()).orElse(batch.epoch()) != batch.epoch();
    }

    /** Returns the first two batches of a segment, as far as it has them. */
    private List<Stamp> firstBatches(long base) throws IOException {
        List<Stamp> stamps = new ArrayList<>();
        try (FileChannel file = disk.openToRead(SegmentName.path(log, base, SegmentName.LOG))) {
            BatchCursor batch = new BatchCursor(file, 0, Math.toIntExact(file.size()), 0);
            while (stamps.size() < 2 && batch.next() && (stamps.isEmpty() || batch.baseOffset() < recoveryOffset)) {
                stamps.add(new Stamp(batch.baseOffset(), batch.leaderEpoch()));
            }
            return stamps;
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return List.of(); // a check finds the unreadable range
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
