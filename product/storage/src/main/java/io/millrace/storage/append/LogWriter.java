package io.millrace.storage.append;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.cache.PassedPages;
import io.millrace.storage.flush.LogFlush;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.LogState.Refusal;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.MaintenanceTask;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.recovery.IncompleteProducers;
import io.millrace.storage.recovery.RecoveredLog;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.segment.SegmentWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Makes all changes to a log: appends, new segments, a new start offset, compacted segments. Used by the thread that holds the
 * log's writer role (see {@link LogTasks}). Appends are collected in an {@link AppendGroup}, which is written when the round of
 * tasks ends, when it is full or before anything else changes the log.
 */
public final class LogWriter {
    /** A log whose appends request no flush is flushed after this much, to limit what recovery has to check. */
    private static final int MAX_UNFLUSHED_BYTES = 64 << 20;

    /** With less than this behind the last producer snapshot, a stop writes none: the next start reads the batches instead. */
    private static final int MIN_FINAL_SNAPSHOT_BYTES = 256 * 1024;

    /** A smaller segment goes on after a partial purge. Some clients purge all the time, and fetches from older segments do not wait. */
    private static final int PARTLY_PURGED_BYTES_MIN = 32 << 20;

    private static final long REPAIR_PAUSE_MS = 10_000;

    private final long openedMs;
    private final LogTasks tasks;
    private final LogDirWorkers directory;
    private final Volume volume;
    private final LogState state;
    private final LogFlush flush;
    private final ProducerStates producers;
    private final AppendGroup appends;
    private final ActiveSegment active;
    private final PassedPages passedPages;
    private volatile long producersExpiredMs;
    private boolean paused;

    /** @param active the segment that the log continues in, null for a log without files */
    public LogWriter(LogDirWorkers directory, LogFlush flush, RecoveredLog recovered, @Nullable SegmentWriter active) {
        this.directory = directory;
        this.volume = directory.volume();
        this.tasks = new LogTasks(this, directory);
        this.flush = flush;
        this.state = flush.state();
        this.producers = recovered.producers();
        this.appends = new AppendGroup(volume, directory.flusher().recentWrites(), recovered);
        this.active = new ActiveSegment(this, directory, flush, active);
        this.passedPages = new PassedPages(state, directory.cache(), volume::steadyMs);
        this.openedMs = volume.steadyMs();
        this.producersExpiredMs = openedMs;
    }

    /** The queue of everything that uses this writer. Safe for any thread. */
    public LogTasks tasks() {
        return tasks;
    }

    public LogState state() {
        return state;
    }

    /** Requests a flush of everything written so far. Safe for any thread. */
    void requestFlush() {
        directory.flusher().request(flush);
    }

    public ProducerStates producers() {
        return producers;
    }

    private boolean mayUseReserve(Origin origin) {
        return switch (origin) {
            case CLIENT, IMPORT -> false;
            case COORDINATOR -> !volume.isOutOfSpace();
            case REPLICATION -> !volume.isOutOfSpaceForFollowers();
        };
    }

    /**
     * Adds an append to those of the next write, or completes it at once if it is rejected or a duplicate.
     *
     * @return false if it has done nothing, because the append needs a flush that this thread must not wait for
     */
    boolean append(AppendTask task, boolean mayFlush) throws IOException {
        LogConfig config = state.config();
        if (!volume.takesSpace(task.sizeInBytes())
                && !mayUseReserve(task.append().origin())) {
            task.refuse(Errors.KAFKA_STORAGE_ERROR, "the volume of " + volume.path() + " is nearly full");
            return true;
        }
        if (task.append().leaderEpoch() < state.leaderEpoch()) {
            task.refuse(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "leader epoch " + task.append().leaderEpoch() + " is older than " + state.leaderEpoch());
            return true;
        }
        if (awaitsCompleteProducers(task)) {
            task.refuse(
                    Errors.KAFKA_STORAGE_ERROR,
                    "the sequences of producers are unknown until damaged records are repaired");
            return true;
        }
        AppendOutcome outcome = AppendCheck.check(task, config, producers, appends.nextOffset());
        if (outcome != null) {
            task.complete(outcome);
            return true;
        }
        long nowMs = volume.nowMs();
        SegmentWriter segment = active.writer();
        if (segment == null) {
            segment = startSegment(firstOffset(task));
        } else if (active.isFullFor(segment, task, appends.nextOffset(), config, nowMs)) {
            if (!mayFlush && active.flushesBeforeNext()) {
                return false;
            }
            if (!write()) {
                // the check assumed that the appends before this one are in the log
                task.refuse(Errors.KAFKA_STORAGE_ERROR, "an append before this one could not be written");
                return true;
            }
            finishActive();
            segment = startSegment(firstOffset(task));
            requestFlush();
        }
        appends.add(task, segment, nowMs);
        if (appends.isFull()) {
            write();
        }
        return true;
    }

    /** A retry of a damaged batch would be appended again. After a pause for the repair or a new leader, availability counts more. */
    private boolean awaitsCompleteProducers(AppendTask task) {
        return state.incompleteProducersFrom() != IncompleteProducers.NONE
                && task.append().origin() == Origin.CLIENT
                && RecordBatchFormat.producerId(task.batches(), task.start()) >= 0
                && volume.steadyMs() - openedMs < REPAIR_PAUSE_MS;
    }

    /** A follower's log starts where the first batch from the leader does. */
    private long firstOffset(AppendTask task) {
        return task.append().origin() == Origin.REPLICATION
                        && appends.nextOffset() == state.localStartOffset()
                        && state.segments().isEmpty()
                ? RecordBatchFormat.baseOffset(task.batches(), task.start())
                : appends.nextOffset();
    }

    private SegmentWriter startSegment(long baseOffset) throws IOException {
        SegmentWriter started = active.start(baseOffset);
        appends.continueAt(baseOffset);
        return started;
    }

    /** Writes the collected appends and completes them. Returns false if there was no space: then they are rejected. */
    boolean write() throws IOException {
        SegmentWriter segment = active.writer();
        if (segment == null || appends.isEmpty()) {
            return true;
        }
        boolean opens = !segment.isOpen();
        active.planPreallocation(segment);
        boolean written = appends.write(segment);
        if (opens && segment.isOpen()) {
            directory.openWriters().opened(segment, this);
        } else if (opens) {
            releaseFilesOfOtherLogs();
        }
        if (written) {
            if (state.config().durability() == LogConfig.Durability.DISK) {
                requestFlush();
            }
            appends.complete();
            active.limitIndexHeap(segment);
            dropPassedPages();
        }
        return written;
    }

    private void dropPassedPages() {
        PassedPages.Range range = passedPages.take();
        if (range != null) {
            Path file = SegmentName.path(state.path(), range.segmentBaseOffset(), SegmentName.LOG);
            volume.helpers().execute(() -> volume.disk().dropCached(file, range.from(), range.bytes()));
        }
    }

    /** Closes unused files after a failure, so that the client's retry finds a file descriptor. */
    void releaseFilesOfOtherLogs() {
        directory.openWriters().closeExcess();
    }

    /** Rejects the collected appends. */
    void refuseAppends(Refusal why) {
        appends.refuse(why);
    }

    /** Finishes the active segment. The next append starts another. */
    public void finishActive() throws IOException {
        write();
        SegmentWriter segment = active.writer();
        if (segment != null) {
            segment.seal();
            saveProducers();
        }
    }

    private void saveProducers() {
        appends.tookSnapshot();
        directory
                .maintenance()
                .put(new MaintenanceTask.SaveProducers(state, appends.nextOffset(), ProducerSnapshot.write(producers)));
    }

    /**
     * Whether idle producers should be looked for: 144 times in the expiration time, by default every ten minutes. Safe for any
     * thread.
     */
    public boolean mayHaveExpiredProducers() {
        return volume.steadyMs() - producersExpiredMs >= volume.producerIdExpirationMs() / 144;
    }

    /** Whether there is preallocated space, which {@link #checkpoint} gives back in time. Safe for any thread. */
    public boolean isPreallocated() {
        return active.isPreallocated();
    }

    /** The heap of the newest index entries that counts for the budget of segments. Safe for any thread. */
    public int indexHeapBytes() {
        return active.indexHeapBytes();
    }

    /** The change to the preallocated space that has to come before the next round of tasks. */
    @Nullable
    Resize dueResize() {
        return active.dueResize();
    }

    /** Makes a trim the {@link #dueResize}. */
    void planTrim() {
        active.planTrim();
    }

    /** Changes the preallocated space. May wait for the disk. */
    void resize(Resize resize) throws IOException {
        switch (resize) {
            case ALLOCATE -> active.preallocate();
            case TRIM -> active.trim();
        }
    }

    /** Gives preallocated space back. */
    void trim() throws IOException {
        active.trim();
    }

    public void expireProducers() {
        producersExpiredMs = volume.steadyMs();
        producers.expire(volume.expiryMs(), volume.producerIdExpirationMs());
    }

    /**
     * Passes the log's state to the next checkpoint.
     *
     * @param snapshotBytes after this much written, the producers are saved too
     */
    public void checkpoint(int snapshotBytes) throws IOException {
        write(); // a snapshot must not contain appends that may still be rejected
        if (mayHaveExpiredProducers()) {
            expireProducers();
        }
        if (appends.bytesSinceSnapshot() >= snapshotBytes && appends.bytesSinceSnapshot() > 0) {
            saveProducers();
        }
        active.planTrimIfUnneeded();
        if (appends.bytesSinceFlush() >= MAX_UNFLUSHED_BYTES) {
            appends.requestedFlush();
            requestFlush();
        }
        finishCheckpoint();
    }

    /**
     * Moves the log's start, and deletes the segments before it. A purge can end the active segment.
     *
     * @param deletableEnd the log's end if retention found that everything before it can be deleted, which needs a new segment;
     *     else -1
     * @param done completes with the log start offset when it is durable. Fails if the offset is beyond the log's end
     */
    public void advanceStart(long offset, long deletableEnd, CompletableFuture<Long> done) throws IOException {
        write();
        if (offset > appends.nextOffset()) {
            done.completeExceptionally(new OffsetOutOfRangeException("offset " + offset + " is beyond the end of "
                    + state.partition().topicPartition() + ", " + appends.nextOffset()));
            return;
        }
        SegmentWriter last = active.writer();
        if (last != null && !last.isEmpty() && (deletableEnd == appends.nextOffset() || purgesActive(last, offset))) {
            roll(appends.nextOffset());
        }
        if (offset > state.start().offset()) {
            state.start(state.start().deletedTo(offset));
        }
        directory.maintenance().put(new MaintenanceTask.AdvanceStart(state, dropSegmentsBefore(offset), done));
    }

    /** Whether a purge ends the active segment. The bytes of its deleted records would otherwise stay until it is full. */
    private boolean purgesActive(SegmentWriter last, long offset) throws IOException {
        boolean isWorthIt = offset == appends.nextOffset()
                || (offset > last.segment().baseOffset() && last.position() >= PARTLY_PURGED_BYTES_MIN);
        return isWorthIt && volume.hasSpaceForRoll();
    }

    /**
     * Moves the local start, and deletes the segments before it. The log start stays.
     *
     * @param offset limited to the remote range, which may have changed since the caller has read it
     * @param done completes with the log start offset when the change is durable
     */
    public void evict(long offset, CompletableFuture<Long> done) throws IOException {
        write();
        finishCheckpoint(); // recovery cannot read the epochs of evicted batches
        state.start(state.start()
                .evictedTo(Math.min(offset, state.config().tiering().remote().endOffset())));
        directory
                .maintenance()
                .put(new MaintenanceTask.AdvanceStart(state, dropSegmentsBefore(state.localStartOffset()), done));
    }

    /** Starts a new segment if this one is the active one. */
    public void rollBehind(long segmentBaseOffset) throws IOException {
        write();
        if (state.end().segmentBaseOffset() == segmentBaseOffset && appends.nextOffset() > segmentBaseOffset) {
            roll(appends.nextOffset());
        }
    }

    private void roll(long baseOffset) throws IOException {
        finishActive();
        startSegment(baseOffset);
        requestFlush();
    }

    private List<Segment> dropSegmentsBefore(long offset) {
        SegmentList segments = state.segments();
        int kept = Math.max(0, segments.floor(offset));
        if (kept > 0) {
            state.segments(segments.from(kept));
        }
        return segments.before(kept);
    }

    /** Stops the writer until {@link #resume}. Tasks meanwhile are rejected, or taken back by those who queued them. */
    public void pause() throws IOException {
        write();
        active.trim();
        paused = true;
    }

    public void resume() {
        paused = false;
    }

    boolean isPaused() {
        return paused;
    }

    /** Lets a copied log end where its source does, if compaction removed the source's last batches. */
    public void skipTo(long offset) throws IOException {
        if (offset > appends.nextOffset()) {
            roll(offset);
        }
    }

    /** The segment that the log is written to. Null for a log without files. */
    @Nullable
    public SegmentWriter active() {
        return active.writer();
    }

    /**
     * Replaces segments by the compacted one that was made from them. Readers use it at once.
     *
     * @param done completes with true when the files are replaced, and with false if one of the segments was deleted meanwhile
     */
    public void replace(List<Segment> cleaned, Segment by, CompletableFuture<Boolean> done) {
        SegmentList replaced = state.segments().replace(cleaned, by);
        if (replaced == null) {
            done.complete(false);
            return;
        }
        state.segments(replaced);
        directory.maintenance().put(new MaintenanceTask.ReplaceSegments(state, cleaned, by, done));
    }

    /**
     * Ends all appends.
     *
     * @param closed completes when the flusher has closed the log's files
     */
    public void retire(CompletableFuture<Void> closed) throws IOException {
        write();
        active.trim();
        state.refuse(Errors.UNKNOWN_TOPIC_OR_PARTITION, "the log has been deleted");
        flush.closeThen(() -> closed.complete(null));
        requestFlush();
    }

    /** Writes what is only in memory. Called after the appender has ended. */
    public void finish() throws IOException {
        SegmentWriter segment = active.writer();
        if (segment != null) {
            active.trim();
            segment.writeLongIndexTails();
        }
        if (appends.bytesSinceSnapshot() >= MIN_FINAL_SNAPSHOT_BYTES) {
            saveProducers();
        }
    }

    /** Passes the recovery point to the next checkpoint. */
    public void finishCheckpoint() {
        SegmentWriter segment = active.writer();
        if (segment != null) {
            directory.maintenance().put(new MaintenanceTask.SaveLog(state, segment));
        }
    }
}
