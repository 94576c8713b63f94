package io.millrace.storage.maintenance;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;

/** The entries of a log directory's next checkpoint. Used by the maintenance thread. */
final class PendingCheckpoint {
    private final Disk disk;
    private final Volume volume;
    private final Map<TopicIdPartition, Checkpoint.Point> points;
    private boolean changed;

    /** The entries that differ from those at the last write of all entries. */
    private final Map<TopicIdPartition, Checkpoint.Point> changes = new HashMap<>();

    /** Number of entries that may be written as changes until a write of all entries costs less. 0 if that one is due. */
    private int changesLeft;

    private boolean startsGeneration;
    private boolean isTruncating;

    /** @param changed whether the entries differ from the checkpoint on disk */
    PendingCheckpoint(Disk disk, Volume volume, Map<TopicIdPartition, Checkpoint.Point> points, boolean changed) {
        this.disk = disk;
        this.volume = volume;
        this.points = new HashMap<>(points);
        this.changed = changed;
    }

    Checkpoint.Point get(TopicIdPartition log) {
        return points.getOrDefault(log, Checkpoint.NOTHING_KNOWN);
    }

    void put(TopicIdPartition log, Checkpoint.Point point) {
        if (!point.equals(points.put(log, point))) {
            changed = true;
            changes.put(log, point);
        }
    }

    void copy(TopicIdPartition from, TopicIdPartition to) {
        Checkpoint.Point point = points.get(from);
        if (point != null) {
            put(to, point);
        }
    }

    void remove(TopicIdPartition log) {
        if (points.remove(log) != null) {
            changed = true;
            startsGeneration = true;
        }
    }

    /** Keeps the generation, and so the list of truncations, valid until {@link #truncated}. They may have to wait for space. */
    void truncating() {
        isTruncating = true;
    }

    void truncated() {
        isTruncating = false;
        startsGeneration = true;
    }

    boolean isChanged() {
        return changed;
    }

    /** Lets the next write leave all entries in one file, which is the only one that earlier releases read. */
    void mergeChanges() {
        changed |= !changes.isEmpty();
        changesLeft = 0;
    }

    void write() throws IOException {
        if (!startsGeneration && changes.size() < changesLeft) {
            volume.checkpointFile().writeChanges(disk, changes);
            changesLeft -= changes.size();
        } else {
            changesLeft = 0; // after a failure it is unknown which entries the changes would refer to
            writeAll();
            changes.clear();
            changesLeft = points.size();
        }
        changed = false;
    }

    private void writeAll() throws IOException {
        if (startsGeneration && !isTruncating) {
            volume.checkpointFile().writeNextGeneration(disk, points);
            startsGeneration = false;
        } else {
            volume.checkpointFile().write(disk, points);
        }
    }

    /** Writes the {@link SealedSegments} of a log if they have changed. */
    void listSegments(LogState log) throws IOException {
        SegmentList segments = log.segments(); // read first: a truncation closes the log, and then drops segments
        if (log.refusal() != null
                || segments.isEmpty()
                || !segments.all().stream().allMatch(Segment::hasFinalNames)) {
            return;
        }
        SealedSegments sealed = SealedSegments.of(
                segments, get(log.partition()), volume.cleanedOffsets().changedTo(log.partition()));
        if (!sealed.equals(log.savedSegments())) {
            log.savedSegments(sealed.write(disk, log.path()) ? sealed : SealedSegments.NONE);
        }
    }
}
