package io.millrace.storage.move;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.append.LogDirWorkers;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.OpenLogDirs;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.MaintenanceTask;
import io.millrace.storage.partition.LogOperations;
import io.millrace.storage.partition.LogTruncation;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.work.Worker;
import io.millrace.storage.work.Workers;
import io.millrace.system.LeakyBucket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the moves of a store's logs between log directories, and lets truncations start between them. All moves take turns on one
 * thread, which is started for the first of them. Methods are safe for any thread, unless they say that they run on the thread of
 * the moves.
 */
public final class LogDirMoves implements LogOperations, Worker.Step {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirMoves.class);

    /** Limits the memory for batches that are being copied. */
    private static final int MAX_COPYING = 8;

    private final OpenLogDirs directories;
    private final LogStoreConfig config;
    private final Workers workers;
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
    private final Map<TopicIdPartition, LogDirMove> moves = new ConcurrentHashMap<>();
    private final Map<TopicIdPartition, LogTruncation> truncations = new ConcurrentHashMap<>();
    private @Nullable Worker worker;

    /** Used on the thread of the moves, as are the next fields. */
    private final Queue<LogDirMove> resting = new ArrayDeque<>();

    private final LeakyBucket throttle = new LeakyBucket();
    private long bytesPerSecondMax = Long.MAX_VALUE;
    private int copying;

    public LogDirMoves(OpenLogDirs directories, LogStoreConfig config, Workers workers) {
        this.directories = directories;
        this.config = config;
        this.workers = workers;
    }

    /** Runs something on the thread of the moves. */
    void put(Runnable task) {
        inbox.add(task);
        worker().wake();
    }

    private synchronized Worker worker() {
        Worker present = worker;
        if (present == null) {
            present = workers.start("log-dir-moves", this);
            worker = present;
        }
        return present;
    }

    @Override
    public boolean run() {
        Runnable task = inbox.poll();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    @Override
    public boolean isIdle() {
        return inbox.isEmpty();
    }

    @Override
    public void died(Throwable cause) {
        LOG.error("No log can move to another directory until the broker is restarted", cause);
        moves.values().forEach(LogDirMove::stop);
    }

    /**
     * Moves a log to a directory, after cancelling a move to another one. Completes when a crash would not end the move any more.
     */
    synchronized CompletableFuture<Void> move(RelocatableLog log, LogDirWorkers target) {
        TopicIdPartition partition = log.partition();
        LogTruncation truncation = truncations.get(partition);
        if (truncation != null && !truncation.ended().isDone()) {
            return truncation.ended().thenCompose(nothing -> move(log, target));
        }
        LogDirMove present = moves.get(partition);
        if (present != null && (present.isCancelled() || !present.target().equals(target))) {
            return present.cancel().thenCompose(nothing -> move(log, target));
        }
        if (present != null) {
            return present.started();
        }
        Path interrupted = takeFutureLog(partition, target);
        if (log.current().volume().equals(target.volume()) || log.isDeleted()) {
            return interrupted == null
                    ? CompletableFuture.completedFuture(null)
                    : deleteFutureLog(target, partition, interrupted);
        }
        Path path = interrupted == null ? target.volume().newFutureLogPath(partition) : interrupted;
        LogDirMove move = new LogDirMove(this, log, target, path);
        moves.put(partition, move);
        put(move::step);
        return move.started();
    }

    /** Returns the future log that the last run has left in the target directory, and deletes those in other directories. */
    private @Nullable Path takeFutureLog(TopicIdPartition partition, LogDirWorkers target) {
        Path inTarget = null;
        for (LogDirectory directory : directories.all()) {
            Path found = directory.found().takeFutureLog(partition);
            if (found != null && directory.workers().equals(target)) {
                inTarget = found;
            } else if (found != null) {
                var _ = deleteFutureLog(directory.workers(), partition, found);
            }
        }
        return inTarget;
    }

    static CompletableFuture<Void> deleteFutureLog(LogDirWorkers directory, TopicIdPartition partition, Path path) {
        MaintenanceTask.DeleteLog task = MaintenanceTask.DeleteLog.futureLog(partition, path);
        directory.maintenance().put(task);
        return task.done();
    }

    @Override
    public CompletableFuture<LogPosition> start(LogTruncation truncation) {
        put(() -> startWhenPossible(truncation));
        return truncation.done();
    }

    private synchronized void startWhenPossible(LogTruncation truncation) {
        TopicIdPartition partition = truncation.partition();
        LogTruncation present = truncations.get(partition);
        if (present != null && !present.ended().isDone()) {
            var _ = present.ended().thenRun(() -> put(() -> startWhenPossible(truncation)));
            return;
        }
        truncations.put(partition, truncation);
        var _ = truncation.ended().thenRun(() -> truncations.remove(partition, truncation));
        LogDirMove move = moves.get(partition);
        if (truncation
                .log()
                .isDeleted()) { // checked after the put: a deletion marks the log first, and then waits for what is
            // here
            truncation.refuse();
        } else if (move == null) {
            truncation.start();
        } else {
            truncateDuringMove(move, truncation);
        }
    }

    /** Truncates a log that is moving. The move starts again after that. */
    private void truncateDuringMove(LogDirMove move, LogTruncation truncation) {
        boolean wasCancelled = move.isCancelled();
        var _ = move.cancel().thenRun(() -> put(truncation::start));
        if (!wasCancelled) {
            var _ = truncation.ended().thenCompose(nothing -> move(truncation.log(), move.target()));
        }
    }

    @Override
    public CompletableFuture<Void> cancel(RelocatableLog log) {
        TopicIdPartition partition = log.partition();
        LogTruncation truncation = truncations.get(partition);
        if (truncation != null && !truncation.ended().isDone()) {
            return truncation.ended().thenCompose(nothing -> cancel(log));
        }
        LogDirMove move = moves.get(partition);
        return move == null ? CompletableFuture.completedFuture(null) : move.cancel();
    }

    boolean isMoving(TopicIdPartition partition) {
        return moves.containsKey(partition);
    }

    /** Changes the limit for all moves together. */
    void limit(long bytesPerSecond) {
        put(() -> bytesPerSecondMax = bytesPerSecond);
    }

    /** Returns the sizes of the logs that are moving to a directory. */
    public Map<TopicIdPartition, LogStore.LogSize> futureLogsIn(Volume volume) {
        Map<TopicIdPartition, LogStore.LogSize> sizes = new LinkedHashMap<>();
        for (LogDirMove move : moves.values()) {
            if (move.target().volume().equals(volume) && move.started().isDone()) {
                sizes.put(move.partition(), move.size());
            }
        }
        return sizes;
    }

    /** Whether a move may copy more batches now. Runs on the thread of the moves. */
    boolean mayCopy() {
        return copying < MAX_COPYING && bytesPerSecondMax > 0 && waitNanosAfter(0) == 0;
    }

    private long waitNanosAfter(int bytes) {
        return throttle.pace(
                bytes,
                (double) bytesPerSecondMax,
                1,
                TimeUnit.MILLISECONDS.toNanos(config.clock().steadyMs()));
    }

    /** Reports that a move has read batches. Runs on the thread of the moves. */
    void startedCopy(int bytes) {
        copying++;
        var _ = waitNanosAfter(bytes);
    }

    /** Reports the end of a copy, and wakes another move unless it would be rejected too. Runs on the thread of the moves. */
    void endedCopy(AppendOutcome outcome) {
        copying--;
        LogDirMove next = outcome instanceof AppendOutcome.Refused ? null : resting.poll();
        if (next != null) {
            put(next::wake);
        }
    }

    /** Lets a move wait for the end of another copy or for the next {@link #wakeAll}. Runs on the thread of the moves. */
    void rest(LogDirMove move) {
        resting.add(move);
    }

    /** Reports that a log is in its new directory. */
    void moved(TopicIdPartition partition, Volume from, Volume to) {
        directories.reassign(partition, from, to);
    }

    void ended(LogDirMove move) {
        moves.remove(move.partition(), move);
    }

    /** Wakes all resting moves. Called by the timer. */
    public void wakeAll() {
        if (!moves.isEmpty()) {
            put(() -> {
                List<LogDirMove> all = new ArrayList<>(resting);
                resting.clear();
                all.forEach(LogDirMove::wake);
            });
        }
    }

    public void directoryFailed() {
        if (!moves.isEmpty()) {
            put(() -> List.copyOf(moves.values()).forEach(LogDirMove::directoryFailed));
        }
    }

    /** Stops all moves and truncations when the store is closed. Returns the moves, whose files are still open. */
    public List<LogDirMove> stop() {
        Worker present;
        synchronized (this) {
            present = worker;
        }
        if (present != null) {
            present.stop();
        }
        List<LogDirMove> stopped = List.copyOf(moves.values());
        stopped.forEach(LogDirMove::stop);
        truncations.values().forEach(LogTruncation::stop);
        return stopped;
    }

    public static void closeFiles(List<LogDirMove> stopped) {
        for (LogDirMove move : stopped) {
            try {
                move.closeFiles();
            } catch (IOException e) {
                LOG.warn("Cannot close the files of {}, which was moving", move.partition(), e);
            }
        }
    }
}
