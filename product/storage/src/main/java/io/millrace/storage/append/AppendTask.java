package io.millrace.storage.append;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.log.LogState.Refusal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A queued append. */
public final class AppendTask extends LogTask {
    private static final Logger LOG = LoggerFactory.getLogger(AppendTask.class);

    static final long NO_APPEND_TIME = -1;

    private static final LogPosition NOT_ASSIGNED = new LogPosition(0, 0, 0);
    private static final AtomicIntegerFieldUpdater<AppendTask> STATUS =
            AtomicIntegerFieldUpdater.newUpdater(AppendTask.class, "status");
    private static final int QUEUED = 0;
    private static final int STARTED = 1;
    private static final int TAKEN_BACK = 2;

    private volatile int status;
    private final LogAppend append;
    private final int start;
    private final int limit;
    private long baseOffset;
    private long appendTimeMs = NO_APPEND_TIME;
    private LogPosition end = NOT_ASSIGNED;

    public AppendTask(LogWriter log, LogAppend append) {
        super(log);
        this.append = append;
        this.start = append.batches().position();
        this.limit = append.batches().limit();
    }

    LogAppend append() {
        return append;
    }

    ByteBuffer batches() {
        return append.batches();
    }

    /** Index of the first byte of the first batch. */
    int start() {
        return start;
    }

    int limit() {
        return limit;
    }

    int sizeInBytes() {
        return limit - start;
    }

    /** Whether the append time replaces the producer's timestamps. Followers and imports keep those they get. */
    boolean getsAppendTime(LogConfig config) {
        return config.timestampType() == TimestampType.LOG_APPEND_TIME
                && append.origin() != Origin.REPLICATION
                && append.origin() != Origin.IMPORT;
    }

    /** Stores what {@link #written} will report. */
    void assigned(long firstOffset, long timeMs, LogPosition newEnd) {
        baseOffset = firstOffset;
        appendTimeMs = timeMs;
        end = newEnd;
    }

    /** End of the log after this append. */
    LogPosition end() {
        return end;
    }

    void written() {
        complete(new AppendOutcome.Appended(baseOffset, appendTimeMs, end));
    }

    /** Reports the outcome. An exception in the callback must not stop the writer. */
    void complete(AppendOutcome outcome) {
        try {
            append.onOutcome(outcome);
        } catch (RuntimeException e) {
            LOG.error(
                    "The callback of an append to {} has failed", log().state().partition(), e);
        }
    }

    void refuse(Errors error, String message) {
        complete(new AppendOutcome.Refused(error, message));
    }

    /** Cancels the append for the thread that queued it. Returns false if the writer has already started it. */
    public boolean takeBack() {
        return STATUS.compareAndSet(this, QUEUED, TAKEN_BACK);
    }

    /** Whether a writer has started the append, or it was cancelled. */
    boolean isTaken() {
        return status != QUEUED;
    }

    private boolean tryToStart() {
        return status == STARTED || STATUS.compareAndSet(this, QUEUED, STARTED);
    }

    @Override
    void run() throws IOException {
        if (tryToStart()) {
            log().append(this, true);
        }
    }

    @Override
    boolean runWithoutFlush() throws IOException {
        return !tryToStart() || log().append(this, false);
    }

    /** Does nothing: the thread that queued the append finds that the log was paused, and takes the append back. */
    @Override
    void runPaused() {
        LOG.debug(
                "An append to {} was queued during a pause and is taken back",
                log().state().partition());
    }

    @Override
    void refuse(Refusal why) {
        if (tryToStart()) {
            refuse(why.error(), why.message());
        }
    }
}
