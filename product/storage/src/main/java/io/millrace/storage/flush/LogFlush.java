package io.millrace.storage.flush;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.PatientDisk;
import io.millrace.storage.journal.JournalEntry;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.segment.SegmentLimits;
import io.millrace.storage.segment.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The files of one log that the flusher has to flush. The log's writer adds a file before it moves the flush target into it, so a flush up to
 * the target finds every file it needs. Used by the flusher thread or one that flushes for it, unless stated otherwise.
 */
public final class LogFlush {
    /** Smaller flushes are mostly waiting time, so many of them have to run in parallel. */
    private static final int BACKGROUND_BYTES_MIN = 4 << 20;

    private final Disk disk;
    private final LogState state;
    private final Queue<SegmentWriter> writers = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean requested = new AtomicBoolean();
    private volatile @Nullable Runnable onClose;
    private volatile boolean hasNewNames;

    /** Everything before this position is on disk, in the log's files or in the journal. */
    private LogPosition covered;

    /** Whether the journal may have entries of the log that are not discarded. */
    private boolean hasEntries;

    public LogFlush(Disk disk, LogState state) {
        this.disk = new PatientDisk(disk);
        this.state = state;
        this.covered = state.end();
    }

    public LogState state() {
        return state;
    }

    /** Adds a segment with a new file. Called by the log's writer. */
    public void started(SegmentWriter writer) {
        writers.add(writer);
        hasNewNames = true;
    }

    /** Adds a segment whose file existed when the log was opened. */
    public void resumed(SegmentWriter writer) {
        writers.add(writer);
    }

    /** Returns whether the caller has to queue the log: no earlier request is waiting. Safe for any thread. */
    boolean request() {
        return !requested.get() && requested.compareAndSet(false, true);
    }

    /** Starts a flush: requests from now on need another one. */
    void start() {
        requested.set(false);
    }

    /** Whether appends, a move or the closing of the log may wait for its flush. Safe for any thread. */
    boolean isAwaited() {
        return state.config().durability() == LogConfig.Durability.DISK || onClose != null || state.hasFlushCallback();
    }

    /** Whether the next flush has megabytes or most of a segment to write, and no append waits for it. */
    boolean suitsBackground() {
        return !isAwaited()
                && state.durable().offset() > covered.offset() // else the appends are from a time at durability=disk
                && unflushedBytes() >= Math.min(BACKGROUND_BYTES_MIN, SegmentLimits.bytes(state.config()) / 2);
    }

    Iterable<SegmentWriter> writers() {
        return writers;
    }

    /** The bytes at the start of a segment that are on disk. */
    int flushedBytes(SegmentWriter writer) {
        return writer.segment().baseOffset() == covered.segmentBaseOffset() ? covered.position() : 0;
    }

    long unflushedBytes() {
        return writers.stream()
                .mapToLong(writer -> writer.segment().sizeInBytes() - flushedBytes(writer))
                .sum();
    }

    /**
     * The result of a flush.
     *
     * @param end the log is on disk up to here
     * @param newDirectory whether the name of the log's directory is not durable yet
     */
    record Flushed(LogPosition end, boolean newDirectory) {}

    /** Flushes the log's files up to the flush target, and closes finished segments. */
    Flushed flush() throws IOException {
        LogPosition target = state.flushTarget();
        boolean newDirectory = state.hasNewDirectory();
        if (newDirectory) {
            PartitionMetadata.flush(disk, state.path());
        }
        Iterator<SegmentWriter> each = writers.iterator();
        while (each.hasNext()) {
            SegmentWriter writer = each.next();
            boolean finished = writer.segment().isSealed();
            writer.force();
            if (writer.takeNewName()) {
                hasNewNames = true;
            }
            if (finished) {
                writer.forceSealed();
                writer.close();
                each.remove();
            }
        }
        if (hasNewNames) {
            hasNewNames = false;
            disk.syncDirectory(state.path());
        }
        covered = target;
        return new Flushed(target, newDirectory);
    }

    /** Flushes the data of the log's files. Runs on another thread beside the flusher. */
    void flushAhead() throws IOException {
        for (SegmentWriter writer : writers) {
            writer.force();
        }
    }

    /** Reports that {@link #flushAhead} has flushed the log up to a position. */
    void flushedAhead(LogPosition end) throws IOException {
        boolean hasNewIndex = false;
        for (SegmentWriter writer : writers) {
            hasNewIndex |= writer.takeNewName();
        }
        if (hasNewIndex) {
            disk.syncDirectory(state.path());
        }
        if (end.offset() > state.flushed().offset()) {
            state.flushed(end);
        }
    }

    /** New data of a log that is in one segment, whose name is durable. */
    record Unflushed(LogFlush log, SegmentWriter writer, LogPosition from, LogPosition to) {
        int bytes() {
            return to.position() - from.position();
        }

        /** Returns the journal's entry for the data, without the bytes. */
        JournalEntry entry() {
            return new JournalEntry(
                    log.state.partition(),
                    from.segmentBaseOffset(),
                    from.position(),
                    to.offset(),
                    ByteBuffer.allocate(0));
        }
    }

    /** Returns the log's new data if the journal can take it instead of a flush. Null if it is larger than a limit, or not in one segment. */
    @Nullable
    Unflushed forJournal(int maxBytes) {
        LogPosition target = state.flushTarget(); // read first: a segment started after that is among the writers
        SegmentWriter writer = writers.peek();
        if (writer == null
                || writers.size() > 1
                || hasNewNames
                || state.hasNewDirectory()
                || state.config().durability() != LogConfig.Durability.DISK) {
            return null;
        }
        long segment = writer.segment().baseOffset();
        boolean inOneSegment = covered.segmentBaseOffset() == segment && target.segmentBaseOffset() == segment;
        int bytes = target.position() - covered.position();
        return inOneSegment && bytes > 0 && bytes <= maxBytes ? new Unflushed(this, writer, covered, target) : null;
    }

    /** Reports that the journal has made the log durable up to a position. */
    void journaled(LogPosition end) {
        covered = end;
        hasEntries = true;
        state.journaledTo(end.offset());
        state.advanceDurable(end);
    }

    LogPosition covered() {
        return covered;
    }

    /** Returns whether the journal has got entries of the log since the last call. */
    boolean takeHasEntries() {
        boolean had = hasEntries;
        hasEntries = false;
        return had;
    }

    /** Lets the next flush close the log's files instead, and then run a callback. Called by the log's writer after its last append. */
    public void closeThen(Runnable callback) {
        onClose = callback;
    }

    /** The callback of {@link #closeThen}, null for a log in use. */
    @Nullable
    Runnable onClose() {
        return onClose;
    }

    public void close() throws IOException {
        for (SegmentWriter writer : writers) {
            writer.close();
        }
        writers.clear();
    }
}
