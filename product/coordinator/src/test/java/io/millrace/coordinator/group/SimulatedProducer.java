package io.millrace.coordinator.group;

import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * A transactional producer that commits offsets in one transaction after the other. Also acts as the coordinator of its
 * transactions: it completes each one, and repeats that until it succeeds.
 */
final class SimulatedProducer {
    private static final GroupClient CLIENT = new GroupClient((short) 5, "producer", "/10.0.0.3");

    private final GroupCoordinator groups;
    private final ReplyTracker replies;
    private final Random random;
    private final long id;
    private boolean hasPendingRequest;
    /** Offset commits of the current transaction. */
    private int commits;
    /** Those of them that have succeeded. */
    private int successfulCommits;

    private boolean isCompleting;
    private boolean isCommitted;
    private int completedTransactions;

    SimulatedProducer(GroupCoordinator groups, ReplyTracker replies, Random random, long id) {
        this.groups = groups;
        this.replies = replies;
        this.random = random;
        this.id = id;
    }

    long id() {
        return id;
    }

    /** The number of transactions whose completion was acknowledged. */
    int completedTransactions() {
        return completedTransactions;
    }

    /** Commits an offset or completes the transaction, unless a request is pending. */
    void act(String group, int partition, LongSupplier nextOffset) {
        if (hasPendingRequest) {
            return;
        }
        if (isCompleting || (commits > 0 && random.nextInt(4) == 0)) {
            completeTransaction();
        } else {
            commit(group, partition, nextOffset.getAsLong());
        }
    }

    private void commit(String group, int partition, long offset) {
        commits++;
        hasPendingRequest = true;
        replies.expect(
                groups.commitInTransaction(
                        CLIENT, new TransactionalProducer(id, (short) 0, null), offsets(group, partition, offset)),
                response -> {
                    hasPendingRequest = false;
                    boolean isSuccessful =
                            response.topics().getFirst().partitions().getFirst().errorCode() == Errors.NONE.code();
                    successfulCommits += isSuccessful ? 1 : 0;
                });
    }

    static OffsetCommitRequestData offsets(String group, int partition, long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(-1)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
    }

    /** Can only commit the transaction if all offset commits have succeeded. */
    private void completeTransaction() {
        if (!isCompleting) {
            isCompleting = true;
            isCommitted = successfulCommits == commits && random.nextInt(3) > 0;
        }
        hasPendingRequest = true;
        replies.expect(
                groups.completeTransaction(
                        0, id, (short) 0, new TransactionMarker(isCommitted, 1), TransactionVerificationState.NONE),
                error -> {
                    hasPendingRequest = false;
                    if (error == Errors.NONE) {
                        completedTransactions++;
                        isCompleting = false;
                        commits = 0;
                        successfulCommits = 0;
                    }
                });
    }
}
