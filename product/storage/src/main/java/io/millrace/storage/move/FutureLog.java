package io.millrace.storage.move;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.append.LogDirWorkers;
import io.millrace.storage.append.LogWriter;
import io.millrace.storage.directory.LogDirGeneration;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.log.LogStart;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.LogMaintenance;
import io.millrace.storage.maintenance.MaintenanceTask;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.segment.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The future log of a move: a copy in the target directory, under a name of its own until it is complete. The target's appender
 * writes it as a follower writes the batches of its leader. Used by the thread of the moves.
 */
final class FutureLog {
    /** The copy is flushed each time it has grown by this much, so that little is left at the end. */
    private static final int FLUSH_INTERVAL_BYTES = 64 << 20;

    private final SegmentedLog source;
    private final LogDirWorkers target;
    private final Volume volume;
    private final Disk disk;
    private final Path path;
    private volatile @Nullable SegmentedLog log;
    private long unflushedBytes;

    /** The offset before which a segment ends with a gap, 0 if none does. */
    private long skippedTo;

    FutureLog(SegmentedLog source, LogDirWorkers target, Path path) {
        this.source = source;
        this.target = target;
        this.volume = target.volume();
        this.disk = volume.disk();
        this.path = path;
    }

    /** Null unless the log can take batches. Safe for any thread. */
    @Nullable
    SegmentedLog log() {
        return log;
    }

    private SegmentedLog opened() {
        SegmentedLog open = log;
        if (open == null) {
            throw new IllegalStateException("the future log of " + source.partition() + " is not open");
        }
        return open;
    }

    /**
     * Returns the producer snapshot at the start of a log's first segment.
     *
     * @return an empty buffer if there were no producers, null if the log starts with another segment now
     */
    static @Nullable ByteBuffer producersBefore(SegmentedLog source, long firstOffset) throws IOException {
        Path file = SegmentName.path(source.state().path(), firstOffset, SegmentName.SNAPSHOT);
        ByteBuffer snapshot = ByteBuffer.allocate(0);
        try {
            if (source.volume().disk().exists(file)) {
                snapshot = CheckedFile.readAll(source.volume().disk(), file);
            }
        } catch (NoSuchFileException e) {
            return null;
        }
        return new MoveReader(source.state()).firstOffset() == firstOffset ? snapshot : null;
    }

    /** Creates the log durably without batches, at the source's first offset. Deletes what an earlier attempt has left. */
    void create(long firstOffset, ByteBuffer producers) throws IOException {
        disk.createDirectories(path);
        for (String name : disk.list(path)) {
            if (!name.equals(PartitionMetadata.NAME)) {
                disk.delete(path.resolve(name));
            }
        }
        PartitionMetadata.write(disk, path, source.partition().topicId());
        PartitionMetadata.flush(disk, path);
        LogDirGeneration.read(disk, source.state().path()).next().write(disk, path);
        if (producers.hasRemaining()) {
            createFile(firstOffset, SegmentName.SNAPSHOT, producers);
        }
        if (firstOffset > 0 || !source.state().segments().isEmpty()) {
            createFile(firstOffset, SegmentName.LOG, ByteBuffer.allocate(0));
        }
        disk.syncDirectory(path);
        disk.syncDirectory(volume.topics());
        log = SegmentedLog.load(target, source.partition(), configFor(0), path, Checkpoint.NOTHING_KNOWN);
    }

    private void createFile(long offset, String suffix, ByteBuffer contents) throws IOException {
        try (FileChannel channel = disk.openToWrite(SegmentName.path(path, offset, suffix))) {
            Utils.writeFully(channel, contents);
            channel.force(true);
        }
    }

    /**
     * Returns the source's configuration with appends that need no flush, and with segments that are large enough for the next
     * append.
     */
    private LogConfig configFor(int appendBytes) {
        LogConfig config = source.config();
        return new LogConfig(
                LogConfig.Durability.MEMORY,
                config.cleanup(),
                Math.max(config.segmentBytes(), appendBytes),
                config.segmentMs(),
                config.segmentJitterMs(),
                config.segmentIndexBytes(),
                config.indexIntervalBytes(),
                config.retentionMs(),
                config.retentionBytes(),
                config.fileDeleteDelayMs(),
                config.maxMessageBytes(),
                config.timestampType(),
                config.tiering());
    }

    /** Appends batches of the source. */
    CompletableFuture<AppendOutcome> append(ByteBuffer batches) {
        SegmentedLog open = opened();
        open.reconfigure(configFor(batches.remaining()));
        CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
        unflushedBytes += batches.remaining();
        open.submit(LogAppend.of(batches, -1, LogAppend.Origin.REPLICATION, outcome::complete));
        if (unflushedBytes >= FLUSH_INTERVAL_BYTES) {
            unflushedBytes = 0;
            open.requestFlush();
        }
        return outcome;
    }

    boolean isFlushed() {
        LogState state = opened().state();
        return state.flushed().equals(state.end());
    }

    CompletableFuture<Void> flush() {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        Runnable check = () -> {
            if (isFlushed()) {
                flushed.complete(null);
            }
        };
        opened().state().onFlush(check);
        opened().requestFlush();
        check.run();
        return flushed;
    }

    /** See {@link LogWriter#skipTo}. */
    CompletableFuture<?> skipTo(long offset) {
        skippedTo = offset;
        return opened().runWithWriter(writer -> writer.skipTo(offset));
    }

    /** The state of the paused source that its batches do not contain. */
    record FinalState(LogStart start, long endOffset, LeaderEpochs epochs, ByteBuffer producers) {
        static FinalState of(LogWriter paused) {
            LogState state = paused.state();
            return new FinalState(
                    state.start(), state.end().offset(), state.epochs(), ProducerSnapshot.write(paused.producers()));
        }
    }

    /** Saves the source's final state, closes the log, and returns its recovery point. All batches must be flushed. */
    CompletableFuture<Checkpoint.Point> complete(FinalState last) {
        SegmentedLog open = opened();
        CompletableFuture<Long> saved = new CompletableFuture<>();
        return open.withWriter(writer -> save(writer, last, saved))
                .thenCompose(point -> saved.thenApply(start -> point))
                .thenCompose(point -> open.retire().thenApply(nothing -> point));
    }

    private Checkpoint.Point save(LogWriter writer, FinalState last, CompletableFuture<Long> saved) {
        LogState state = writer.state();
        state.start(last.start);
        state.epochs(last.epochs);
        state.lostEnd(source.state().lostEnd());
        LogMaintenance maintenance = target.maintenance();
        maintenance.put(new MaintenanceTask.SaveProducers(state, last.endOffset, last.producers));
        SegmentWriter active = writer.active();
        long indexedOffset = -1;
        if (active != null) {
            MaintenanceTask.SaveLog save = new MaintenanceTask.SaveLog(state, active);
            indexedOffset = save.indexedOffset();
            maintenance.put(save);
        }
        maintenance.put(new MaintenanceTask.AdvanceStart(state, List.of(), saved));
        return new Checkpoint.Point(last.start, state.flushed(), indexedOffset, source.committed(), last.epochs)
                .withLostEnd(state.lostEnd());
    }

    /** Gives the completed log the name of the source, and opens it. Nothing is appended to either meanwhile. */
    SegmentedLog open(Checkpoint.Point point) throws IOException {
        Path renamed = volume.pathOf(source.partition());
        if (disk.exists(renamed)) {
            throw new IOException(renamed + " exists already, so " + source.partition() + " cannot move there");
        }
        disk.rename(path, renamed);
        disk.syncDirectory(volume.topics());
        // If the topic is no longer compacted, a check would take the gap for lost records.
        volume.cleanedOffsets().hasGapsBefore(source.partition(), skippedTo);
        SegmentedLog open = SegmentedLog.load(target, source.partition(), source.config(), renamed, point);
        if (open.end().offset() != source.end().offset()) {
            throw new IOException(renamed + " ends at offset " + open.end().offset() + ", but its source at "
                    + source.end().offset());
        }
        return open;
    }

    /** Ends all appends to the log. */
    CompletableFuture<Void> close() {
        SegmentedLog open = log;
        log = null;
        return open == null ? CompletableFuture.completedFuture(null) : open.retire();
    }

    CompletableFuture<Void> delete() {
        return LogDirMoves.deleteFutureLog(target, source.partition(), path);
    }

    /** Deletes the log after it got the name of the source but did not replace it. */
    void deleteRenamed() {
        var _ = LogDirMoves.deleteFutureLog(target, source.partition(), volume.pathOf(source.partition()));
    }

    /** Closes files after appender and flusher have ended. */
    void closeFiles() throws IOException {
        SegmentedLog open = log;
        if (open != null) {
            open.closeFiles();
        }
    }
}
