package io.millrace.storage.maintenance;

import io.millrace.storage.LogPosition;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.ExpectedEnd;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.LostEnd;
import io.millrace.storage.segment.MaxTimestamp;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentWriter;
import io.millrace.storage.work.Inbox;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** A task of {@link LogMaintenance}. */
public abstract sealed class MaintenanceTask extends Inbox.Item {

    /**
     * Moves a log's recovery point to the end of what is flushed. Epochs and the active segment's index are written before that.
     */
    public static final class SaveLog extends MaintenanceTask {

        final LogState log;
        final LogPosition flushed;
        final long committed;
        final LeaderEpochs epochs;
        final SegmentWriter active;
        final long indexedOffset;
        final MaxTimestamp maxTimestamp;
        final ExpectedEnd expected;

        public SaveLog(LogState log, SegmentWriter active) {
            this.log = log;
            this.flushed = log.flushed();
            this.committed = log.committed();
            this.epochs = log.epochs();
            this.active = active;
            boolean isActive = flushed.segmentBaseOffset() == active.segment().baseOffset();
            this.indexedOffset = isActive ? active.indexedOffset() : -1;
            this.maxTimestamp = isActive ? active.latest() : MaxTimestamp.NONE;
            LostEnd lost = log.lostEnd(); // read first: it ends when the flushed offset has reached it
            this.expected =
                    new ExpectedEnd(log.flushedOrJournaledOffset(), log.transactionsChecksumBefore(flushed), lost);
        }

        /** Offset up to which the indexes of the active segment are written, -1 for none. */
        public long indexedOffset() {
            return indexedOffset;
        }
    }

    /** Writes a snapshot of a log's producers at an offset. */
    public static final class SaveProducers extends MaintenanceTask {
        final LogState log;
        final long offset;
        final ByteBuffer snapshot;

        public SaveProducers(LogState log, long offset, ByteBuffer snapshot) {
            this.log = log;
            this.offset = offset;
            this.snapshot = snapshot;
        }
    }

    /** Makes a log's new start offset durable, and then deletes the segments before it. Completes with the start offset. */
    public static final class AdvanceStart extends MaintenanceTask {
        final LogState log;
        final List<Segment> deleted;
        final CompletableFuture<Long> done;

        /** Base offset of the first segment that remains, -1 if none does. */
        final long firstBaseOffset;

        public AdvanceStart(LogState log, List<Segment> deleted, CompletableFuture<Long> done) {
            this.log = log;
            this.deleted = deleted;
            this.done = done;
            this.firstBaseOffset =
                    log.segments().isEmpty() ? -1 : log.segments().get(0).baseOffset();
        }
    }

    /** Replaces the files of segments by those of the compacted segment that was made from them. Completes with true. */
    public static final class ReplaceSegments extends MaintenanceTask {
        final LogState log;
        final List<Segment> replaced;
        final Segment by;
        final CompletableFuture<Boolean> done;

        public ReplaceSegments(LogState log, List<Segment> replaced, Segment by, CompletableFuture<Boolean> done) {
            this.log = log;
            this.replaced = replaced;
            this.by = by;
            this.done = done;
        }
    }

    /** Truncates the files of a log that nothing writes to any more. Completes with the log's new checkpoint entry. */
    public static final class Truncate extends MaintenanceTask {
        final LogState log;

        /** The log's new end is the recovery point. */
        final Checkpoint.Point target;

        final CompletableFuture<Checkpoint.Point> done = new CompletableFuture<>();

        public Truncate(LogState log, Checkpoint.Point target) {
            this.log = log;
            this.target = target;
        }

        public CompletableFuture<Checkpoint.Point> done() {
            return done;
        }
    }

    /** Deletes a log, or moves it to a directory where it is kept. */
    public static final class DeleteLog extends MaintenanceTask {
        final TopicIdPartition partition;
        final Path path;
        final long delayMs;
        final boolean isFutureLog;

        /** Where the log is kept. Null if it is deleted. */
        final @Nullable Path keptIn;

        final CompletableFuture<Void> done = new CompletableFuture<>();

        private DeleteLog(
                TopicIdPartition partition, Path path, long delayMs, boolean isFutureLog, @Nullable Path keptIn) {
            this.partition = partition;
            this.path = path;
            this.delayMs = delayMs;
            this.isFutureLog = isFutureLog;
            this.keptIn = keptIn;
        }

        public CompletableFuture<Void> done() {
            return done;
        }

        /** Deletes a log. Its name is free at once, its files go after the delay. */
        public static DeleteLog of(TopicIdPartition partition, Path path, long delayMs) {
            return new DeleteLog(partition, path, delayMs, false, null);
        }

        /** Deletes a future log. The log itself may be in the same log directory, and is not affected. */
        public static DeleteLog futureLog(TopicIdPartition partition, Path path) {
            return new DeleteLog(partition, path, 0, true, null);
        }

        /** Removes a log from the log directory, but keeps its files in another directory of the same volume. */
        public static DeleteLog keptIn(Path directory, TopicIdPartition partition, Path path) {
            return new DeleteLog(partition, path, 0, false, directory);
        }
    }

    /** Gives a closed log another name. Completes with its checkpoint entry, or empty if it has no files. */
    public static final class RenameLog extends MaintenanceTask {
        final TopicIdPartition from;
        final TopicIdPartition to;
        final BooleanSupplier isDeleted;
        final CompletableFuture<Optional<Checkpoint.Point>> done = new CompletableFuture<>();

        /** @param isDeleted whether the log has been deleted under its new name meanwhile */
        public RenameLog(TopicIdPartition from, TopicIdPartition to, BooleanSupplier isDeleted) {
            this.from = from;
            this.to = to;
            this.isDeleted = isDeleted;
        }

        boolean changesId() {
            return !from.topicId().equals(to.topicId());
        }

        public CompletableFuture<Optional<Checkpoint.Point>> done() {
            return done;
        }
    }

    /** Runs something on the maintenance thread. */
    static final class Run extends MaintenanceTask {
        final Runnable task;

        Run(Runnable task) {
            this.task = task;
        }
    }
}
