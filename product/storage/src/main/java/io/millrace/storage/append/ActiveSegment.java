package io.millrace.storage.append;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.budget.SegmentBudget;
import io.millrace.storage.disk.Preallocator;
import io.millrace.storage.flush.LogFlush;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentLimits;
import io.millrace.storage.segment.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The last segment of a log, which appends go to. Used by the thread that holds the log's writer role. */
final class ActiveSegment {
    /** So much of the index entries in memory counts as a part of the replica. */
    private static final int INDEX_BYTES_OF_REPLICA = 640;

    private final LogWriter log;
    private final LogDirWorkers directory;
    private final Volume volume;
    private final LogFlush flush;
    private final LogState state;
    private final @Nullable Preallocator preallocator;

    /** Null before the first write. */
    private @Nullable PreallocationPolicy policy;

    /** The size that {@link #preallocate} gives the file. 0 if no preallocation is due. */
    private long plannedEnd;

    private boolean trimPlanned;
    private boolean rollPostponed;

    /** The {@link #indexHeapBytes} that the budget has. */
    private int countedIndexBytes;

    private volatile @Nullable SegmentWriter writer;

    /** @param writer null for a log without files */
    ActiveSegment(LogWriter log, LogDirWorkers directory, LogFlush flush, @Nullable SegmentWriter writer) {
        this.log = log;
        this.directory = directory;
        this.volume = directory.volume();
        this.flush = flush;
        this.state = flush.state();
        this.preallocator = volume.preallocator().orElse(null);
        this.writer = writer;
        this.countedIndexBytes = indexHeapBytes();
    }

    /** Null for a log without files. */
    @Nullable
    SegmentWriter writer() {
        return writer;
    }

    /**
     * Whether {@link #start} has to flush the name of the first segment. If a power failure kept only the second one, recovery could not
     * tell the log from one that starts there. The loss of any later segment leaves a gap, which recovery notices.
     */
    boolean flushesBeforeNext() {
        return state.hasNewDirectory() && state.segments().size() == 1;
    }

    /** Starts a new segment, and with the first one the log's directory. The log then ends at the segment's base offset. */
    SegmentWriter start(long baseOffset) throws IOException {
        if (writer == null) {
            volume.cleanedOffsets().prepareForNew(state.partition());
            volume.disk().createDirectories(state.path());
            PartitionMetadata.write(
                    volume.disk(), state.path(), state.partition().topicId());
            state.createdDirectory();
        } else if (flushesBeforeNext()) {
            volume.disk().syncDirectory(state.path());
        }
        Segment segment = new Segment(
                volume.openFiles(),
                state.path(),
                baseOffset,
                0,
                false,
                state.config().indexIntervalBytes());
        SegmentWriter started = SegmentWriter.create(volume.disk(), segment, volume.nowMs());
        budget().add(writer == null ? 0 : SegmentBudget.SEGMENT_BYTES);
        writer = started;
        rollPostponed = false;
        plannedEnd = 0;
        flush.started(started);
        directory.openWriters().opened(started, log);
        state.segments(state.segments().with(segment));
        state.rolledTo(new LogPosition(baseOffset, baseOffset, 0));
        return started;
    }

    private SegmentBudget budget() {
        return volume.config().segments();
    }

    /** The heap of the index entries that counts for the budget. Safe for any thread. */
    int indexHeapBytes() {
        SegmentWriter segment = writer;
        return segment == null ? 0 : Math.max(0, segment.indexHeapBytes() - INDEX_BYTES_OF_REPLICA);
    }

    /** Counts the index entries in memory after a write, and writes them to their files if the budget has no room. */
    void limitIndexHeap(SegmentWriter segment) throws IOException {
        if (indexHeapBytes() > 0 && !budget().hasRoomForIndexes()) {
            segment.freeIndexHeap();
        }
        int bytes = indexHeapBytes();
        budget().add(bytes - countedIndexBytes);
        countedIndexBytes = bytes;
    }

    /** Plans a preallocation if the log is busy and has little space left. Called before the staged batches are written. */
    void planPreallocation(SegmentWriter segment) {
        int writeBytes = segment.position() - segment.segment().sizeInBytes();
        if (preallocator == null || policy().grewBy(writeBytes, state.config()) < preallocator.stepBytes()) {
            return;
        }
        var space = new PreallocationPolicy.Space(segment.position(), tailEnd(segment), segment.stableHash());
        long bytes = policy().decide(space, preallocator.stepBytes(), state.config(), volume.steadyMs());
        if (bytes > 0 && volume.mayPlanPreallocation(bytes) && preallocator.isReady()) {
            plannedEnd = space.tailEnd() + bytes;
        }
    }

    private PreallocationPolicy policy() {
        if (policy == null) {
            policy = new PreallocationPolicy(volume.steadyMs());
        }
        return policy;
    }

    @Nullable
    Resize dueResize() {
        if (trimPlanned) {
            return Resize.TRIM;
        }
        return plannedEnd > 0 ? Resize.ALLOCATE : null;
    }

    /** Allocates the planned space, unless the disk is congested or other logs have taken the space. May wait for the disk. */
    void preallocate() {
        SegmentWriter segment = writer;
        long to = plannedEnd;
        plannedEnd = 0;
        if (segment == null || preallocator == null || segment.segment().isSealed()) {
            return;
        }
        long bytes = to - tailEnd(segment);
        if (preallocator.isDiskCongested()) {
            policy().congested(volume.steadyMs());
        } else if (bytes > 0 && volume.mayPreallocate(bytes)) {
            segment.preallocate(preallocator, to);
        }
    }

    private static long tailEnd(SegmentWriter segment) {
        return Math.max(segment.preallocatedEnd(), segment.position());
    }

    /** Safe for any thread. */
    boolean isPreallocated() {
        SegmentWriter segment = writer;
        return segment != null && segment.preallocatedEnd() > 0;
    }

    /** Gives preallocated space back. The flusher does that for a sealed segment. */
    void trim() throws IOException {
        trimPlanned = false;
        plannedEnd = 0;
        SegmentWriter segment = writer;
        if (segment != null && !segment.segment().isSealed()) {
            segment.trim();
        }
    }

    void planTrim() {
        trimPlanned = true;
    }

    /** Plans to give the space back if the volume needs it, or if the log does not. The latter can wait until the disk is not congested. */
    void planTrimIfUnneeded() {
        trimPlanned = preallocator != null
                && isPreallocated()
                && (volume.needsPreallocatedSpace()
                        || (!policy().isBusy(volume.steadyMs()) && !preallocator.isDiskCongested()));
    }

    /**
     * Whether an append needs a new segment: by size, by age, or because an index is full. Without room in the budget, the segment grows to
     * the default size, whatever the topic's settings are.
     */
    boolean isFullFor(SegmentWriter segment, AppendTask task, long nextOffset, LogConfig config, long nowMs)
            throws IOException {
        if (segment.segment().isSealed()) {
            return true; // the next segment could not be created
        }
        if (segment.isEmpty()) {
            return false;
        }
        if (!segment.canHold(lastOffset(task, nextOffset))) {
            return true;
        }
        long timestamp =
                task.getsAppendTime(config) ? nowMs : RecordBatchFormat.maxTimestamp(task.batches(), task.start());
        if (!hasNoRoom(segment, task, config)
                && segment.ageMs(nowMs, timestamp) <= rollMs(config, segment.stableHash())) {
            return false;
        }
        int segments = state.segments().size();
        if (budget().hasRoomForSegment(segments - 1) || hasNoRoom(segment, task, LogConfig.DEFAULTS)) {
            return true;
        }
        if (!rollPostponed) {
            rollPostponed = true;
            budget().postponed(state.partition().topicPartition(), segments);
        }
        return false;
    }

    private static boolean hasNoRoom(SegmentWriter segment, AppendTask task, LogConfig config) throws IOException {
        return segment.position() > SegmentLimits.bytes(config) - task.sizeInBytes()
                || segment.isIndexFull(config.segmentIndexBytes());
    }

    private static long lastOffset(AppendTask task, long nextOffset) {
        long last = nextOffset - 1;
        ByteBuffer batches = task.batches();
        for (int at = task.start(); at < task.limit(); at += RecordBatchFormat.sizeInBytes(batches, at)) {
            last = task.append().origin() == Origin.REPLICATION
                    ? RecordBatchFormat.lastOffset(batches, at)
                    : last + 1 + RecordBatchFormat.lastOffsetDelta(batches, at);
        }
        return last;
    }

    /**
     * Returns the age at which a segment is full: its {@link SegmentLimits#ageMs} less a part of segment.jitter.ms, so that logs that
     * were created together do not roll together.
     *
     * @param stableHash a number that differs between segments
     */
    static long rollMs(LogConfig config, long stableHash) {
        long longest = SegmentLimits.ageMs(config);
        long jitter = Math.min(config.segmentJitterMs(), longest);
        return jitter <= 0 ? longest : longest - Long.remainderUnsigned(stableHash, jitter);
    }
}
