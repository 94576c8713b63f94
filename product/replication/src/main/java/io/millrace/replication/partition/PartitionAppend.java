package io.millrace.replication.partition;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * One append to one partition, until it is acknowledged. The caller extends this class with what it does on completion, and the log
 * gets the same object. {@link #completed} is called exactly once, on any thread.
 */
public abstract class PartitionAppend implements LogAppend {
    /** Completes as soon as the records are written. */
    public static final short ACKS_NONE = 0;
    /** Completes when the records are durable at the leader. */
    public static final short ACKS_LEADER = 1;
    /** Completes when the records are committed: durable at all in-sync replicas. */
    public static final short ACKS_ALL = -1;

    private final Origin origin;
    private final short acks;
    /** Null once they are written: a converted batch must not stay on the heap until it is acknowledged. */
    private @Nullable ByteBuffer batches;

    private @Nullable Consumer<PartitionAppend> onWritten;
    private int leaderEpoch;
    private long baseOffset = -1;
    private long appendTimeMs = -1;
    private long endOffset = -1;

    /**
     * @param batches whole, validated batches between position and limit. The log uses the buffer until {@link
     *     #bufferFree()}
     * @param acks one of the three constants
     */
    protected PartitionAppend(ByteBuffer batches, Origin origin, short acks) {
        this(batches, origin, acks, -1);
    }

    /** @param leaderEpoch under which a follower fetched the batches */
    protected PartitionAppend(ByteBuffer batches, Origin origin, short acks, int leaderEpoch) {
        this.batches = batches;
        this.origin = origin;
        this.acks = acks;
        this.leaderEpoch = leaderEpoch;
    }

    /** The log no longer uses the buffer. Called before {@link #completed}. */
    protected abstract void bufferFree();

    /**
     * @param error NONE when acknowledged
     * @param message details of an error, or null
     * @param baseOffset offset of the first record; -1 with an error
     * @param appendTimeMs the log append time, if the topic uses it; otherwise -1
     */
    protected abstract void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs);

    /**
     * Whether the append has timed out. Appends without a timeout never do.
     *
     * @param nowNanos as {@link System#nanoTime()}
     */
    protected boolean isLate(long nowNanos) {
        return false;
    }

    /** Whether the batches may follow this log end offset. Batches from a leader must not leave a gap. */
    protected boolean fits(long logEndOffset) {
        return true;
    }

    @Override
    public final ByteBuffer batches() {
        return Objects.requireNonNull(batches, "the batches have been written");
    }

    @Override
    public final Origin origin() {
        return origin;
    }

    final short acks() {
        return acks;
    }

    final long endOffset() {
        return endOffset;
    }

    @Override
    public final int leaderEpoch() {
        return leaderEpoch;
    }

    /**
     * To be called before the log gets the append.
     *
     * @param written gets this append when its records are in the log, unless it has acks=0
     */
    final void started(Consumer<PartitionAppend> written, int currentLeaderEpoch) {
        onWritten = written;
        leaderEpoch = currentLeaderEpoch;
    }

    /** Fails an append that the log has not got. */
    final void reject(Errors error, @Nullable String message) {
        bufferFree();
        completed(error, message, -1, -1);
    }

    final void acknowledge() {
        completed(Errors.NONE, null, baseOffset, appendTimeMs);
    }

    /** Fails an append whose records are in the log. */
    final void fail(Errors error) {
        completed(error, null, -1, -1);
    }

    /** Takes the log's result, on the thread that wrote the batches. */
    @Override
    public final void onOutcome(AppendOutcome outcome) {
        batches = null;
        bufferFree();
        switch (outcome) {
            case AppendOutcome.Appended appended ->
                appended(
                        appended.baseOffset(),
                        appended.appendTimeMs(),
                        appended.end().offset());
            case AppendOutcome.Duplicate first -> appended(first.baseOffset(), first.appendTimeMs(), first.endOffset());
            case AppendOutcome.Refused refused -> completed(refused.error(), refused.message(), -1, -1);
        }
    }

    private void appended(long base, long timeMs, long end) {
        baseOffset = base;
        appendTimeMs = timeMs;
        endOffset = end;
        if (acks == ACKS_NONE) {
            acknowledge();
        } else {
            Objects.requireNonNull(onWritten).accept(this);
        }
    }
}
