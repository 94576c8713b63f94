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
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** A task of {@link LogMaintenance}. */
public sealed interface MaintenanceTask {

    /**
     * Moves a log's recovery point to the end of what is flushed. Epochs and the active segment's index are written before that.
     */
    final class SaveLog implements MaintenanceTask {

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
    record SaveProducers(LogState log, long offset, ByteBuffer snapshot) implements MaintenanceTask {}

    /**
     * Makes a log's new start offset durable, and then deletes the segments before it. Completes with the start offset.
     *
     * @param firstBaseOffset base offset of the first segment that remains, -1 if none does
     */
    record AdvanceStart(LogState log, List<Segment> deleted, long firstBaseOffset, CompletableFuture<Long> done)
            implements MaintenanceTask {
        public AdvanceStart(LogState log, List<Segment> deleted, CompletableFuture<Long> done) {
            this(
                    log,
                    deleted,
                    log.segments().isEmpty() ? -1 : log.segments().get(0).baseOffset(),
                    done);
        }
    }

    /** Replaces the files of segments by those of the compacted segment that was made from them. Completes with true. */
    record ReplaceSegments(LogState log, List<Segment> replaced, Segment by, CompletableFuture<Boolean> done)
            implements MaintenanceTask {}

    /**
     * Truncates the files of a log that nothing writes to any more. Completes with the log's new checkpoint entry.
     *
     * @param target its recovery point is the log's new end
     */
    record Truncate(LogState log, Checkpoint.Point target, CompletableFuture<Checkpoint.Point> done)
            implements MaintenanceTask {}

    /**
     * Deletes a log, or moves it to a directory where it is kept.
     *
     * @param keptIn where the log is kept. Null if it is deleted
     */
    record DeleteLog(
            TopicIdPartition partition,
            Path path,
            long delayMs,
            boolean isFutureLog,
            @Nullable Path keptIn,
            CompletableFuture<Void> done)
            implements MaintenanceTask {

        /** Deletes a log. Its name is free at once, its files go after the delay. */
        public static DeleteLog of(TopicIdPartition partition, Path path, long delayMs) {
            return new DeleteLog(partition, path, delayMs, false, null, new CompletableFuture<>());
        }

        /** Deletes a future log. The log itself may be in the same log directory, and is not affected. */
        public static DeleteLog futureLog(TopicIdPartition partition, Path path) {
            return new DeleteLog(partition, path, 0, true, null, new CompletableFuture<>());
        }

        /** Removes a log from the log directory, but keeps its files in another directory of the same volume. */
        public static DeleteLog keptIn(Path directory, TopicIdPartition partition, Path path) {
            return new DeleteLog(partition, path, 0, false, directory, new CompletableFuture<>());
        }
    }

    /**
     * Gives a closed log another name. Completes with its checkpoint entry, or empty if it has no files.
     *
     * @param isDeleted whether the log has been deleted under its new name meanwhile
     */
    record RenameLog(
            TopicIdPartition from,
            TopicIdPartition to,
            BooleanSupplier isDeleted,
            CompletableFuture<Optional<Checkpoint.Point>> done)
            implements MaintenanceTask {
        boolean changesId() {
            return !from.topicId().equals(to.topicId());
        }
    }

    /** Runs something on the maintenance thread. */
    record Run(Runnable task) implements MaintenanceTask {}
}
