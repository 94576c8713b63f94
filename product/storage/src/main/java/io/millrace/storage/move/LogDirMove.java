package io.millrace.storage.move;

import io.millrace.protocol.ErrorMapping;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogStore;
import io.millrace.storage.append.LogDirWorkers;
import io.millrace.storage.directory.LogDirGeneration;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.maintenance.MaintenanceTask;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one log to another log directory while it is written and read. {@link MoveView} decides on the next step, and this class
 * carries it out, one step at a time. Runs on the thread of the moves, unless a method says that it is safe for any thread.
 *
 * <p>At the end of the move appends wait until the future log is complete and flushed. Then the old directory is marked as being
 * left, the future log gets the log's name and a higher {@link LogDirGeneration}, and the old directory is deleted. A crash
 * leaves the log in one directory, or in both with the same records, and then the higher generation counts.
 */
public final class LogDirMove {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirMove.class);

    private final LogDirMoves moves;
    private final RelocatableLog log;
    private final SegmentedLog source;
    private final MoveReader batches;
    private final LogDirWorkers target;
    private final FutureLog futureLog;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean cancelled;

    /** Whether the future log can take batches. */
    private boolean prepared;

    private boolean paused;

    /** Whether only cleanup is left. */
    private boolean ending;

    /** State of the source at its end, when appends are paused. */
    private FutureLog.@Nullable FinalState finalState;

    /** Identifies the result that the move waits for, so that one which is no longer expected is ignored. */
    private @Nullable Object awaited;

    LogDirMove(LogDirMoves moves, RelocatableLog log, LogDirWorkers target, Path path) {
        this.moves = moves;
        this.log = log;
        this.source = log.current();
        this.batches = new MoveReader(source.state());
        this.target = target;
        this.futureLog = new FutureLog(source, target, path);
    }

    TopicIdPartition partition() {
        return source.partition();
    }

    LogDirWorkers target() {
        return target;
    }

    /** Completes when the move would continue after a crash. Safe for any thread. */
    CompletableFuture<Void> started() {
        return started;
    }

    /** Cancels the move. Completes when the log is in one directory and the future log is gone. Safe for any thread. */
    CompletableFuture<Void> cancel() {
        cancelled = true;
        moves.put(this::step);
        return ended;
    }

    /** Safe for any thread. */
    boolean isCancelled() {
        return cancelled;
    }

    /** Returns the size of the future log. Safe for any thread. */
    LogStore.LogSize size() {
        SegmentedLog open = futureLog.log();
        return open == null
                ? new LogStore.LogSize(0, source.state().localStartOffset())
                : new LogStore.LogSize(open.sizeInBytes(), open.end().offset());
    }

    private boolean hasFailedDirectory() {
        return !source.volume().isOnline() || !target.volume().isOnline();
    }

    /** Continues if one of the two directories has failed, because the awaited result may never come. */
    void directoryFailed() {
        if (hasFailedDirectory()) {
            awaited = null;
            step();
        }
    }

    /** Takes the next step, unless the move waits for a result. */
    void step() {
        if (awaited != null || ended.isDone()) {
            return;
        }
        try {
            takeStep();
        } catch (NoSuchFileException e) {
            moves.rest(this); // a segment of the source was deleted meanwhile
        } catch (CorruptFileException | CorruptRecordException | RecordTooLargeException e) {
            LOG.error("Cannot move {} to {}", partition(), target.volume().path(), e);
            suspectSource(e);
            cancelled = true;
            moves.put(this::step);
        } catch (IOException e) {
            suspectSource(e);
            rest();
        }
    }

    /** Has the part of the source checked that is not copied yet. */
    private void suspectSource(Exception cause) {
        SegmentedLog copy = futureLog.log();
        source.volume().failedToRead(partition(), copy == null ? 0 : copy.end().offset(), Long.MAX_VALUE, cause);
    }

    private void takeStep() throws IOException {
        switch (view().next()) {
            case PREPARE -> prepare();
            case COPY -> copy();
            case FLUSH -> await(futureLog.flush(), nothing -> {});
            case PAUSE -> pause();
            case SKIP -> await(futureLog.skipTo(source.end().offset()), nothing -> {});
            case SWITCH -> completeFutureLog();
            case CANCEL -> end(true);
            case GIVE_UP -> end(false);
            case REST -> moves.rest(this);
        }
    }

    private MoveView view() throws IOException {
        SegmentedLog open = futureLog.log();
        boolean failed = hasFailedDirectory();
        MoveView.Progress progress = open == null || failed || cancelled || ending
                ? new MoveView.Progress(0, 0, 0, 0)
                : new MoveView.Progress(
                        open.end().offset(),
                        batches.firstOffset(),
                        source.end().offset(),
                        batches.bytesFrom(open.end().offset()));
        return new MoveView(
                cancelled || ending,
                failed,
                prepared && open != null,
                progress,
                open != null && !futureLog.isFlushed(),
                finalState != null,
                !target.volume().isShortOfSpace() && moves.mayCopy());
    }

    /** Continues with the next step when a result is there. */
    private <T> void await(CompletableFuture<T> result, Consumer<T> then) {
        Object token = new Object();
        awaited = token;
        var _ = result.whenComplete((value, failure) -> moves.put(() -> {
            if (token.equals(awaited)) {
                awaited = null;
                if (failure == null) {
                    then.accept(value);
                } else {
                    stepFailed(failure);
                }
                step();
            }
        }));
    }

    private void stepFailed(Throwable failure) {
        if (ending) {
            finish();
        } else if (!hasFailedDirectory()) {
            if (!ErrorMapping.isLogDeleted(failure)) {
                LOG.warn("Cannot move {} to {}", partition(), target.volume().path(), failure);
            }
            cancelled = true;
        }
    }

    /**
     * Lets the source finish earlier deletions of segments first, since these write a producer snapshot that the future log
     * needs.
     */
    private void prepare() {
        prepared = false;
        resume();
        await(futureLog.close().thenCompose(nothing -> source.advanceStart(0)), start -> createFutureLog());
    }

    private void createFutureLog() {
        long first = batches.firstOffset();
        ByteBuffer producers;
        try {
            producers = FutureLog.producersBefore(source, first);
        } catch (IOException e) {
            source.volume().failedToRead(e);
            rest();
            return;
        }
        if (producers == null) {
            return; // the first segment was deleted meanwhile: the next step prepares again
        }
        try {
            futureLog.create(first, producers);
            prepared = true;
            started.complete(null);
        } catch (IOException e) {
            target.volume().failed(e);
            rest();
        }
    }

    /** Waits until {@link #wake}. */
    private void rest() {
        resume();
        awaited = moves;
        moves.rest(this);
    }

    /** Continues a move that rests. */
    void wake() {
        if (moves.equals(awaited)) {
            awaited = null;
        }
        step();
    }

    private void copy() throws IOException {
        SegmentedLog open = futureLog.log();
        MoveReader.Batches read = open == null
                ? MoveReader.Batches.none()
                : batches.read(open.end().offset());
        ByteBuffer next = read.bytes();
        if (!next.hasRemaining()) {
            moves.put(this::step);
            return;
        }
        moves.startedCopy(next.remaining());
        CompletableFuture<AppendOutcome> copied =
                futureLog.append(next).whenComplete((_, _) -> read.memory().close());
        var _ = copied.thenAccept(outcome -> moves.put(() -> moves.endedCopy(outcome)));
        await(copied, outcome -> {
            if (outcome instanceof AppendOutcome.Refused refused
                    && target.volume().isOnline()) {
                LOG.warn(
                        "Cannot move {} to {} now: {}",
                        partition(),
                        target.volume().path(),
                        refused.message());
                rest();
            }
        });
    }

    private void pause() {
        paused = true;
        await(log.pause(FutureLog.FinalState::of), last -> finalState = last);
    }

    /** Lets appends to the source continue. */
    private void resume() {
        finalState = null;
        if (paused) {
            paused = false;
            log.resume();
        }
    }

    private void completeFutureLog() {
        FutureLog.FinalState last = finalState;
        if (last != null) {
            await(futureLog.complete(last), this::switchTo);
        }
    }

    /** Replaces the log by the future log. */
    private void switchTo(Checkpoint.Point point) {
        if (cancelled || !target.volume().isOnline()) {
            return;
        }
        Disk disk = source.volume().disk();
        Path path = source.state().path();
        LogDirGeneration generation;
        try {
            generation = LogDirGeneration.read(disk, path);
            if (disk.exists(path)) {
                generation.leaving().write(disk, path);
            }
        } catch (IOException e) {
            source.volume().failed(e);
            cancelled = true;
            return;
        }
        try {
            switched(futureLog.open(point));
        } catch (IOException e) {
            target.volume().failed(e);
            cancelled = true;
            stay(generation);
        }
    }

    /** Gives the source's directory the highest generation again, so that the next start uses it whatever is in the other one. */
    private void stay(LogDirGeneration generation) {
        Disk disk = source.volume().disk();
        Path path = source.state().path();
        try {
            if (!disk.exists(path)) {
                PartitionMetadata.createLog(source.volume(), path, partition().topicId());
            }
            generation.staying().write(disk, path);
            futureLog.deleteRenamed();
        } catch (IOException e) {
            source.volume().fail(e);
        }
    }

    private void switched(SegmentedLog moved) {
        moves.moved(partition(), source.volume(), target.volume());
        log.relocated(moved);
        LOG.info(
                "Moved {} from {} to {}",
                partition(),
                source.volume().path(),
                target.volume().path());
        ending = true;
        paused = false;
        await(source.retire().thenCompose(nothing -> deleteSource()), nothing -> finish());
    }

    private CompletableFuture<Void> deleteSource() {
        MaintenanceTask.DeleteLog task = MaintenanceTask.DeleteLog.of(
                partition(), source.state().path(), source.config().fileDeleteDelayMs());
        source.directory().maintenance().put(task);
        return task.done();
    }

    /** @param deletes whether the future log is deleted; else the next start continues the move */
    private void end(boolean deletes) {
        if (ending) {
            finish();
            return;
        }
        ending = true;
        resume();
        if (!target.volume().isOnline()) {
            finish();
            return;
        }
        LOG.info(
                "Cancelled the move of {}, which stays in {}",
                partition(),
                source.volume().path());
        await(
                futureLog.close().thenCompose(nothing -> deletes ? futureLog.delete() : futureLog.close()),
                nothing -> finish());
    }

    private void finish() {
        if (ended.isDone()) {
            return;
        }
        ending = true;
        log.resume();
        moves.ended(this);
        started.completeExceptionally(new KafkaStorageException(
                "cannot move " + partition() + " to " + target.volume().path()));
        ended.complete(null);
    }

    /** Ends the move when the store is closed, after the thread of the moves has ended. */
    void stop() {
        resume();
        finish();
    }

    /** Closes files after appender and flusher have ended. */
    void closeFiles() throws IOException {
        futureLog.closeFiles();
        if (!source.equals(log.current())) {
            source.closeFiles();
        }
    }
}
