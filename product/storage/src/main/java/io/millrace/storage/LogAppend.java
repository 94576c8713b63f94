package io.millrace.storage;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A request to append to a log.
 *
 * @param batches one or more complete, validated batches of format v2 between position and limit. Unless the origin is
 *     {@link Origin#REPLICATION}, the log writes base offset and leader epoch into them, and the append time with a new CRC if
 *     the topic uses it. The buffer belongs to the log until {@code completion} is called
 * @param leaderEpoch the leader epoch of this append
 * @param transaction the verification state of the batches' transaction
 * @param writes starts the write. It may delay that until the caller has queued further appends
 * @param completion called once with the result. Records of a successful append can be read, but may not be durable yet. Runs on
 *     a thread of the log directory, or with durability=memory on any thread that appends at the time, including the caller's
 */
public record LogAppend(
        ByteBuffer batches,
        int leaderEpoch,
        Origin origin,
        TransactionVerificationState transaction,
        Executor writes,
        Consumer<AppendOutcome> completion) {
    /** An append whose write starts at once. */
    public LogAppend(
            ByteBuffer batches,
            int leaderEpoch,
            Origin origin,
            TransactionVerificationState transaction,
            Consumer<AppendOutcome> completion) {
        this(batches, leaderEpoch, origin, transaction, Runnable::run, completion);
    }

    /** An append without a transaction. */
    public LogAppend(ByteBuffer batches, int leaderEpoch, Origin origin, Consumer<AppendOutcome> completion) {
        this(batches, leaderEpoch, origin, TransactionVerificationState.NONE, completion);
    }

    /** The source of the batches, which determines the checks. */
    public enum Origin {
        /** A producer. Sequences are checked, and the append time is applied. */
        CLIENT,
        /** A coordinator of this broker, which writes to an internal topic. */
        COORDINATOR,
        /** A copy of another cluster's log. Its offsets must continue this log. Timestamps stay, and producers are not checked. */
        IMPORT,
        /** The partition's leader. Offsets and epochs are already assigned. */
        REPLICATION
    }
}
