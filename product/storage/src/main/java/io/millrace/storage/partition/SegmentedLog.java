package io.millrace.storage.partition;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.EpochEnd;
import io.millrace.storage.append.AppendTask;
import io.millrace.storage.append.LogDirWorkers;
import io.millrace.storage.append.LogQuery;
import io.millrace.storage.append.LogWriter;
import io.millrace.storage.budget.SegmentBudget;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.flush.LogFlush;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.LostEnd;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.producer.LastRecord;
import io.millrace.storage.read.LogReader;
import io.millrace.storage.recovery.LogLoader;
import io.millrace.storage.recovery.RecoveredLog;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentWriter;
import io.millrace.storage.verification.LogProducer;
import io.millrace.storage.verification.Verifications;
import io.millrace.system.IoConsumer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/** An open log in one log directory: its state, its writer, its reader and its flush state. Safe for any thread. */
public final class SegmentedLog {
    private final LogDirWorkers directory;
    private final LogState state;
    private final LogFlush flush;
    private final LogWriter writer;
    private final LogReader reader;

    private SegmentedLog(LogDirWorkers directory, LogFlush flush, LogWriter writer) {
        this.directory = directory;
        this.state = flush.state();
        this.flush = flush;
        this.writer = writer;
        this.reader = new LogReader(directory.volume(), state);
    }

    /** Opens a log without files, whose first record will have the given offset. */
    public static SegmentedLog create(
            LogDirWorkers directory, TopicIdPartition partition, LogConfig config, long offset) {
        return open(directory, LogLoader.create(directory.volume(), partition, config, offset));
    }

    /**
     * Recovers and opens the log at a path.
     *
     * @param point the log's entry in the directory's checkpoint
     */
    public static SegmentedLog load(
            LogDirWorkers directory, TopicIdPartition partition, LogConfig config, Path path, Checkpoint.Point point)
            throws IOException {
        return open(directory, LogLoader.load(directory.volume(), partition, config, path, point));
    }

    private static SegmentedLog open(LogDirWorkers directory, RecoveredLog recovered) {
        Volume volume = directory.volume();
        LogState state = recovered.state();
        recovered.damagedFiles().forEach(directory.maintenance()::deleteWhenDue);
        LogFlush flush = new LogFlush(volume.disk(), state);
        SegmentWriter active = null;
        if (!state.segments().isEmpty()) {
            active = SegmentWriter.resume(volume.disk(), state.segments().last(), volume.nowMs());
            flush.resumed(active);
        }
        var log = new SegmentedLog(directory, flush, new LogWriter(directory, flush, recovered, active));
        state.reportChangesTo(volume.changedLogs());
        volume.config().segments().add(log.heapBytes());
        return log;
    }

    public LogDirWorkers directory() {
        return directory;
    }

    public Volume volume() {
        return directory.volume();
    }

    public LogState state() {
        return state;
    }

    public TopicIdPartition partition() {
        return state.partition();
    }

    public LogConfig config() {
        return state.config();
    }

    public void reconfigure(LogConfig config) {
        LogConfig before = state.config();
        state.reconfigure(config);
        // An upload or a change of the in-sync replicas must not cause a flush.
        if ((before.tiering().equals(config.tiering()) && before.cleanup().equals(config.cleanup()))
                || before.durability() != config.durability()) {
            requestFlush();
        }
    }

    void listen(LogListener listener) {
        state.listen(listener);
    }

    /** Queues an append. The caller can take the returned task back. */
    public AppendTask submit(LogAppend append) {
        AppendTask task = new AppendTask(writer, append);
        boolean isMemory = state.config().durability() == LogConfig.Durability.MEMORY;
        if (isMemory && append.origin() != LogAppend.Origin.COORDINATOR && !appendNeedsAFlush()) {
            writer.tasks().putAndRun(task, append.writes());
        } else {
            writer.tasks().put(task);
        }
        return task;
    }

    /** An event loop must not wait for that. */
    private boolean appendNeedsAFlush() {
        return state.segments().isEmpty() && directory.volume().cleanedOffsets().hasStaleEntry(state.partition());
    }

    /** Queues an append, like {@link #submit}, and never runs it on the calling thread. */
    void queue(LogAppend append) {
        writer.tasks().put(new AppendTask(writer, append));
    }

    /** Runs something with the log's writer, on a thread of the directory. Fails if the log is paused or closed. */
    public <T> CompletableFuture<T> withWriter(LogQuery.Body<T> body) {
        return withWriter(LogQuery.Purpose.USE, body);
    }

    <T> CompletableFuture<T> withWriter(LogQuery.Purpose purpose, LogQuery.Body<T> body) {
        var query = new LogQuery<>(writer, purpose, body);
        writer.tasks().put(query);
        return query.done();
    }

    public CompletableFuture<?> runWithWriter(IoConsumer<LogWriter> action) {
        return withWriter(log -> {
            action.accept(log);
            return log;
        });
    }

    /** Ends a pause of the writer, before any append that is queued after this call. */
    void resume() {
        var _ = withWriter(LogQuery.Purpose.RESUME, paused -> {
            paused.resume();
            return paused;
        });
    }

    /** Requests a flush of everything written so far. {@link LogState#onFlush} reports the progress. */
    public void requestFlush() {
        directory.flusher().request(flush);
    }

    /** Moves everything written so far from the journal to the log's own files. Nothing may be written meanwhile. */
    CompletableFuture<Void> settle() {
        return directory.flusher().settle(flush);
    }

    /** Continues the verifications and the high watermark of a log that this one replaces. */
    void takeOver(SegmentedLog replaced) {
        writer.producers().verifications(replaced.writer.producers().verifications());
        state.committed(replaced.state.committed());
    }

    /**
     * Gives up a paused log whose files are about to change: compaction and checkpoints skip it from now on, and readers find
     * only the segments before the one that holds a position.
     */
    void giveUpFrom(LogPosition position) {
        state.refuse(Errors.KAFKA_STORAGE_ERROR, "the log was reopened");
        SegmentList segments = state.segments();
        List<Segment> kept = segments.all().stream()
                .filter(segment -> segment.baseOffset() < position.segmentBaseOffset())
                .toList();
        state.segments(SegmentList.of(kept));
        segments.from(kept.size()).all().forEach(Segment::retire);
    }

    public long logStartOffset() {
        return state.logStartOffset();
    }

    public LogPosition end() {
        return state.end();
    }

    LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch) {
        return reader.read(offset, maxBytes, reader.locate(limit), atLeastOneBatch);
    }

    void expectRead(int readerId, long offset) {
        long nowMs = directory.volume().steadyMs();
        if (readerId == PartitionLog.ANONYMOUS_READER) {
            state.readers().fetchesAnonymously(offset, nowMs);
        } else {
            state.readers().fetches(readerId, offset, nowMs);
        }
    }

    Optional<EpochEnd> endOf(int leaderEpoch, int currentLeaderEpoch) {
        return state.visibleEpochs()
                .endOf(leaderEpoch, currentLeaderEpoch, state.end().offset());
    }

    public CompletableFuture<Long> advanceStart(long offset) {
        return advanceStart(offset, -1);
    }

    /** See {@link LogWriter#advanceStart}. */
    public CompletableFuture<Long> advanceStart(long offset, long deletableEnd) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        return runWithWriter(log -> log.advanceStart(offset, deletableEnd, done))
                .thenCompose(log -> done);
    }

    /** See {@link LogWriter#evict}. */
    public CompletableFuture<Long> evict(long offset) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        return runWithWriter(log -> log.evict(offset, done)).thenCompose(log -> done);
    }

    /** Returns the first segment whose file has vanished from the log's directory. */
    public Optional<Segment> vanishedSegment() {
        Disk disk = volume().disk();
        return state.segments().all().stream()
                .filter(segment -> !disk.exists(segment.log().path()))
                .findFirst()
                .filter(_ -> state.refusal() == null);
    }

    public long sizeInBytes() {
        return state.segments().sizeInBytes();
    }

    /** Takes the offsets of the first segment to have equal sizes, and so reads nothing. */
    long retainedBytes() {
        SegmentList segments = state.segments();
        if (segments.size() == 0) {
            return 0;
        }
        Segment first = segments.get(0);
        double offsets = Math.max(1, segments.endOf(0, state.end().offset()) - first.baseOffset());
        double deleted = Math.clamp((state.start().offset() - first.baseOffset()) / offsets, 0, 1);
        return Math.max(0, segments.sizeInBytes() - (long) (deleted * first.sizeInBytes()));
    }

    LogPosition stableBefore(LogPosition highWatermark) {
        LogPosition stable = state.unstable().stableBefore(highWatermark);
        long start = state.logStartOffset();
        if (stable.offset() >= start || stable.equals(highWatermark)) {
            return stable;
        }
        return start >= highWatermark.offset() ? highWatermark : reader.locate(new LogPosition(start, -1, -1));
    }

    public long committed() {
        return state.committed();
    }

    List<AbortedRecords> abortedTransactions(long fromOffset, long toOffset) {
        return reader.abortedTransactions(fromOffset, toOffset);
    }

    Verifications verifications() {
        return writer.producers().verifications();
    }

    public int producerCount() {
        return writer.producers().count();
    }

    CompletableFuture<List<LogProducer>> producers() {
        return withWriter(log -> log.producers().active());
    }

    /** Returns the last record of each producer in the log. */
    public CompletableFuture<Map<Long, LastRecord>> lastRecords() {
        return withWriter(log -> log.producers().lastRecords());
    }

    public void expireProducersIfDue() {
        if (producerCount() > 0 && writer.mayHaveExpiredProducers()) {
            var _ = runWithWriter(LogWriter::expireProducers);
        }
    }

    /** Estimates the heap that counts for the {@link SegmentBudget}. */
    public long heapBytes() {
        return (long) SegmentBudget.SEGMENT_BYTES * Math.max(0, state.segments().size() - 1) + writer.indexHeapBytes();
    }

    /** Passes the log to the next checkpoint. See {@link LogWriter#checkpoint}. Never fails: a paused log counts as changed instead. */
    public CompletableFuture<?> checkpoint(int snapshotBytes) {
        return runWithWriter(log -> log.checkpoint(snapshotBytes)).handle((_, failure) -> {
            if (failure != null || writer.isPreallocated()) {
                state.changed();
            }
            return this;
        });
    }

    /** Finishes a segment if it is the active one, and completes when the recovery point on disk lies behind it. */
    public CompletableFuture<Void> checkpointBehind(long segmentBaseOffset) {
        return runWithWriter(log -> log.rollBehind(segmentBaseOffset))
                .thenCompose(_ -> settle())
                .thenCompose(_ -> runWithWriter(LogWriter::finishCheckpoint))
                .thenCompose(_ -> advanceStart(0)) // changes nothing, and completes with the next checkpoint
                .thenRun(() -> {});
    }

    CompletableFuture<Void> forgetLostEnd() {
        return withWriter(log -> {
                    state.lostEnd(LostEnd.NONE);
                    log.finishCheckpoint();
                    return log;
                })
                .thenCompose(_ -> advanceStart(0)) // changes nothing, and completes with the next checkpoint
                .thenRun(() -> {});
    }

    CompletableFuture<Void> requestCompaction() {
        LogPosition end = state.end();
        if (state.urgentEndOffset() == end.offset()) {
            return CompletableFuture.completedFuture(null);
        }
        return runWithWriter(writer -> {
                    writer.rollBehind(end.segmentBaseOffset());
                    state.urgentEndOffset(end.offset());
                })
                .thenRun(() -> {});
    }

    CompletableFuture<Void> raiseLostEnd(long offset) {
        return withWriter(log -> {
                    LostEnd known = state.lostEnd();
                    state.lostEnd(new LostEnd(Math.max(offset, known.offset()), known.epochs()));
                    return log;
                })
                .thenRun(() -> {});
    }

    /** Replaces segments by a compacted one. See {@link LogWriter#replace}. */
    public CompletableFuture<Boolean> replace(List<Segment> cleaned, Segment by) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        return runWithWriter(log -> log.replace(cleaned, by, done)).thenCompose(log -> done);
    }

    /** Ends all appends. Completes when the log's files are closed, and no journal has anything of them. */
    public CompletableFuture<Void> retire() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        return withWriter(LogQuery.Purpose.RETIRE, log -> {
                    log.retire(closed);
                    return log;
                })
                .thenCompose(log -> closed)
                .thenCompose(_ -> directory.flusher().whenReplayed())
                .thenRun(() -> state.segments().all().forEach(Segment::retire));
    }

    /** Writes what is only in memory, and requests the last flush. Called after the appender has ended. */
    public void finish() throws IOException {
        writer.tasks().awaitEnd();
        writer.finish();
        if (!state.flushed().equals(state.end())) {
            requestFlush();
        }
    }

    /** Passes the log to the last checkpoint and closes its files. Called after the flusher has ended. */
    public void finishFlushed() throws IOException {
        writer.finishCheckpoint();
        closeFiles();
    }

    /** Closes the log's files. Called after appender and flusher have ended. */
    public void closeFiles() throws IOException {
        flush.close();
        state.segments().all().forEach(Segment::retire);
    }
}
