package io.millrace.storage.flush;

import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.journal.JournalFile;
import io.millrace.storage.log.Volume;
import io.millrace.system.IoConsumer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes small appends to many logs durable with one flush: it copies them into one file. Large appends are flushed directly: that is as
 * fast, and writes nothing twice (decision 0008).
 *
 * <p>Another thread flushes the logs to their own files, at the {@link SegmentFlushPace}. The oldest files of the journal are then used again.
 * After a crash, {@link JournalReplay} writes the copies back to the logs. Used by the flusher thread, unless stated otherwise.
 */
final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private static final int MAX_APPEND_BYTES = 32 << 10;

    /** A round of several logs up to this size goes to the journal as a whole: to flush its larger appends directly would take a second flush. */
    private static final int MAX_WHOLE_ROUND_BYTES = 1 << 20;

    /** Nor may its appends be larger than this on average. To write them twice would take more of a disk than to flush their files. */
    private static final int MAX_AVERAGE_APPEND_BYTES = 64 << 10;

    /** After so many direct flushes of small appends, the journal is created for a single log, too. */
    private static final int DIRECT_ROUNDS_MAX = 1000;

    private final Volume volume;
    private final Runnable wake;
    private final RecentWrites recentWrites = new RecentWrites();
    private final JournalFiles files;
    private final JournaledLogs logs;
    private final SegmentFlushPace pace = new SegmentFlushPace();
    private final AtomicBoolean secondPassed = new AtomicBoolean();
    private volatile boolean hasDueLogs;
    private long directRounds;

    /** Whether a write has failed, so that a file is missing or ends with an incomplete frame. */
    private boolean incomplete;

    /**
     * @param generation highest generation that was used before
     * @param wake wakes the flusher when {@link #hasWork} becomes true
     */
    Journal(Volume volume, long generation, Runnable wake) {
        this.volume = volume;
        this.wake = wake;
        this.files = new JournalFiles(volume, generation);
        this.logs = new JournaledLogs(volume, wake);
    }

    /** Safe for any thread. */
    RecentWrites recentWrites() {
        return recentWrites;
    }

    /** Makes small appends durable, if there are enough of them. Returns the logs that must be flushed directly. */
    List<LogFlush> take(List<LogFlush> round) throws IOException {
        List<LogFlush> large = new ArrayList<>();
        List<LogFlush.Unflushed> small = new ArrayList<>();
        long bytes = 0;
        for (LogFlush log : round) {
            LogFlush.Unflushed unflushed = log.forJournal(JournalFile.ENTRY_BYTES_MAX);
            if (unflushed == null) {
                large.add(log);
            } else {
                small.add(unflushed);
                bytes += unflushed.bytes();
            }
        }
        long wholeRoundBytesMax = Math.min(MAX_WHOLE_ROUND_BYTES, (long) MAX_AVERAGE_APPEND_BYTES * round.size());
        if (round.size() == 1 || !large.isEmpty() || bytes > wholeRoundBytesMax) {
            small.stream().filter(Journal::isLarge).forEach(append -> large.add(append.log()));
            small.removeIf(Journal::isLarge);
        }
        return isWorthWriting(small.size()) && files.length() < limits().maxBytes() && write(small) ? large : round;
    }

    /** A single log gains only when the journal's files are overwritten, so the journal is created for it only under steady load. */
    private boolean isWorthWriting(int appends) {
        return appends > 0
                && (files.exist()
                        || appends >= volume.config().journal().fromLogs()
                        || ++directRounds % DIRECT_ROUNDS_MAX == 0);
    }

    private static boolean isLarge(LogFlush.Unflushed append) {
        return append.bytes() > MAX_APPEND_BYTES;
    }

    private JournalLimits limits() {
        return JournalLimits.of(volume.config().journal(), volume.totalBytes(), volume.needsPreallocatedSpace());
    }

    private boolean write(List<LogFlush.Unflushed> appends) throws IOException {
        long position = files.endPosition();
        long bytes = 0;
        for (LogFlush.Unflushed append : appends) {
            bytes += append.bytes();
        }
        boolean written = tryToWrite(bytes, file -> {
            for (LogFlush.Unflushed append : appends) {
                file.add(
                        append.entry(), append.bytes(), (into, from) -> recentWrites.read(append.writer(), into, from));
            }
        });
        if (written) {
            for (LogFlush.Unflushed append : appends) {
                logs.add(append.log(), position);
                append.log().journaled(append.to());
            }
            pace.written(files.endPosition() - position, logs.count(), limits());
        }
        return written;
    }

    /** Returns false if the journal cannot be written at the moment, for example without space. */
    private boolean tryToWrite(long bytes, IoConsumer<JournalFile> addEntries) throws IOException {
        try {
            files.write(bytes, addEntries);
            return true;
        } catch (IOException e) {
            if (!DiskFault.mayPass(e)) {
                throw e;
            }
            LOG.warn("Cannot write to {}. The logs are flushed directly: {}", volume.journal(), e.getMessage());
            incomplete = true;
            return false;
        }
    }

    /** Reports that a log's own files have all its entries. */
    void flushed(LogFlush log) {
        logs.remove(log);
    }

    /** Whether a log has records that are durable only in the journal. */
    boolean contains(LogFlush log) {
        return logs.contains(log);
    }

    /**
     * Makes a replay ignore all entries of these logs, which are {@link #flushed}. Otherwise it could restore records that are truncated after
     * this. If that fails, the journal {@link #isIncomplete}.
     */
    void discard(List<LogFlush> settled) throws IOException {
        List<LogFlush> withEntries =
                settled.stream().filter(LogFlush::takeHasEntries).toList();
        if (files.exist() && !withEntries.isEmpty()) {
            var _ = tryToWrite(0, file -> {
                for (LogFlush log : withEntries) {
                    file.discard(log.state().partition());
                }
            });
        }
    }

    /** Lets an idle journal shrink. Called once a second, by any thread. */
    void tick() {
        if (hasDueLogs) {
            secondPassed.set(true);
            wake.run();
        }
    }

    /** Whether {@link #shorten} is due without a round. Safe for any thread. */
    boolean hasWork() {
        return secondPassed.get() || logs.hasFinished();
    }

    /** Continues to flush logs to their own files, and gives up the files that no log needs. Does not wait for that. */
    void shorten() throws IOException {
        if (secondPassed.getAndSet(false)) {
            pace.secondPassed();
        }
        if (logs.hasFinished()) {
            logs.finish();
        }
        if (!volume.isOnline() || !files.exist()) {
            hasDueLogs = false;
            return;
        }
        JournalLimits limits = limits();
        long end = files.endPosition();
        long oldest = logs.oldestPosition(end);
        files.switchIfDue(0);
        files.releaseBefore(oldest);
        boolean isFull = files.length() >= limits.maxBytes();
        hasDueLogs = end - oldest >= limits.dueBytes();
        if (!logs.isRunning()) {
            logs.start(
                    pace.take(isFull ? Long.MAX_VALUE : end - oldest, limits), isFull ? end : end - limits.dueBytes());
        }
    }

    /** Whether the journal has found no space, and must be deleted before its next use. */
    boolean isIncomplete() {
        return incomplete || files.hasFailed();
    }

    /** Returns the logs that must be flushed before {@link #delete}. */
    List<LogFlush> logs() {
        return logs.all();
    }

    /** Deletes the files durably. All {@link #logs} have been flushed. */
    void delete() throws IOException {
        files.deleteAll();
        incomplete = false;
    }
}
