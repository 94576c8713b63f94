package io.millrace.coordinator.group.state;

import io.millrace.coordinator.EncodedRecord;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.storage.verification.Verification;
import org.jspecify.annotations.Nullable;

/** A change of the state of a shard. {@link GroupStore#replay} applies it. */
public sealed interface GroupShardChange {
    /** A change that is written to the log as one record. */
    record Logged(GroupRecord record) implements GroupShardChange {}

    /**
     * An offset commit in a producer's transaction. It takes effect when the transaction is committed.
     *
     * @param verification see {@link EncodedRecord.InTransaction}
     */
    record TransactionalOffset(
            GroupRecord.CommittedOffset offset,
            long producerId,
            short producerEpoch,
            @Nullable Verification verification)
            implements GroupShardChange {}

    /** The end of a producer's transaction, which need not have committed offsets in this shard. */
    record TransactionEnded(EncodedRecord.EndOfTransaction end) implements GroupShardChange {}

    /**
     * A new state of a group that includes what the log does not have: pending requests and deadlines. It is lost when
     * another broker becomes the leader.
     *
     * <p>If records change the same group, they precede this change, and the group agrees with them.
     */
    record InMemory(Group group) implements GroupShardChange {}
}
