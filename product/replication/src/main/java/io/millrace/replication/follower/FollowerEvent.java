package io.millrace.replication.follower;

import io.millrace.replication.follower.FollowerEffect.Operation;
import io.millrace.storage.LogView;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/** An input of {@link FollowerStateMachine}. */
sealed interface FollowerEvent {
    /** A fetch with these offsets of the log is sent. */
    record Requested(long fetchOffset, long logStartOffset) implements FollowerEvent {}

    record Responded(PartitionData response, Replica replica) implements FollowerEvent {}

    /** The leader has answered a fetch of this leader epoch after a later one was sent. It counts the response as received. */
    record Overtaken(PartitionData response) implements FollowerEvent {}

    /**
     * Comes at each {@link ReplicationConfig#contactCheckMs}, except while the leader responds and serves all partitions.
     *
     * @param hasResponded whether the leader has answered any fetch since the last check. A response leaves out idle partitions
     */
    record ContactChecked(boolean hasResponded) implements FollowerEvent {}

    /** Answers {@link FollowerEffect.CheckAge}. */
    record AgeChecked(Responded responded, ByteBuffer batches, boolean isOld) implements FollowerEvent {}

    /** The log has written or rejected an append. */
    record AppendWritten(long leaderHighWatermark, long logEndOffset) implements FollowerEvent {}

    record AppendDurable() implements FollowerEvent {}

    record AppendFailed(String cause) implements FollowerEvent {}

    /** No quota applies to the last append, or the quota allows more bytes. */
    record ThrottlingEnded() implements FollowerEvent {}

    record Succeeded(Operation operation) implements FollowerEvent {}

    record Failed(Operation operation, String cause) implements FollowerEvent {}

    /**
     * This broker's replica when a response arrives.
     *
     * @param isContinuous whether its log has been in sync or empty in this run of the broker, and has not lost its end since
     * @param lacksSpace whether its log directory is full, and the leader knows not to wait for it
     */
    record Replica(LogView log, long highWatermark, boolean isContinuous, boolean lacksSpace) {}
}
