package io.millrace.coordinator.group;

import io.millrace.coordinator.ShardElectionListener;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.group.share.ShareGroupPartitions;
import io.millrace.coordinator.group.streams.StreamsHeartbeat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.verification.Verification;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the groups whose shards this broker leads. All methods are safe for any thread and do not block.
 *
 * <p>Errors are part of the responses: NOT_COORDINATOR if another broker leads the group's shard,
 * COORDINATOR_LOAD_IN_PROGRESS while the shard is loaded. Unless a method says otherwise, futures fail only because of bugs.
 */
public interface GroupCoordinator extends ShardElectionListener, AutoCloseable {
    /** Returns the partition of {@code __consumer_offsets} that stores the group. */
    int partitionFor(String groupId);

    /** Removes the committed offsets of deleted topics from all groups, and returns them to topics that were restored. */
    void onTopicsDeleted(List<String> topics);

    /**
     * Lets consumer groups check whether they need a new assignment, after topics were created or deleted, or got other
     * partitions or replicas.
     */
    void onTopicsChanged(List<String> topics);

    CompletableFuture<ConsumerGroupHeartbeatResponseData> consumerGroupHeartbeat(
            GroupClient client, ConsumerGroupHeartbeatRequestData request);

    /** Returns one entry for each ID, in the same order. */
    CompletableFuture<List<ConsumerGroupDescribeResponseData.DescribedGroup>> describeConsumerGroups(
            List<String> groupIds);

    CompletableFuture<ShareGroupHeartbeatResponseData> shareGroupHeartbeat(
            GroupClient client, ShareGroupHeartbeatRequestData request);

    /** Returns one entry for each ID, in the same order. */
    CompletableFuture<List<ShareGroupDescribeResponseData.DescribedGroup>> describeShareGroups(List<String> groupIds);

    /** Returns the response, and the internal topics that the application lacks. The caller should create them. */
    CompletableFuture<StreamsHeartbeat> streamsGroupHeartbeat(
            GroupClient client, StreamsGroupHeartbeatRequestData request);

    /** Returns one entry for each ID, in the same order. */
    CompletableFuture<List<StreamsGroupDescribeResponseData.DescribedGroup>> describeStreamsGroups(
            List<String> groupIds);

    /** Returns the partitions of a share group that have delivery state. */
    CompletableFuture<ShareGroupPartitions> sharePartitions(String groupId);

    /**
     * Changes which partitions of a share group have delivery state, and returns all of them. Fails with NON_EMPTY_GROUP
     * if the group has members. Creates the group if it does not exist and partitions are added.
     */
    CompletableFuture<ShareGroupPartitions> changeSharePartitions(
            String groupId, List<ShareStateTopic> added, Set<Uuid> removedTopics);

    /** As {@link #changeSharePartitions}, but also for a group with members. The caller must not move an offset that they use. */
    CompletableFuture<ShareGroupPartitions> addSharePartitions(String groupId, ShareStateTopic added);

    CompletableFuture<JoinGroupResponseData> joinGroup(GroupClient client, JoinGroupRequestData request);

    CompletableFuture<SyncGroupResponseData> syncGroup(GroupClient client, SyncGroupRequestData request);

    CompletableFuture<HeartbeatResponseData> heartbeat(GroupClient client, HeartbeatRequestData request);

    CompletableFuture<LeaveGroupResponseData> leaveGroup(GroupClient client, LeaveGroupRequestData request);

    /** Commits offsets. The caller must have removed topics that do not exist or that the client may not read. */
    CompletableFuture<OffsetCommitResponseData> commitOffsets(GroupClient client, OffsetCommitRequestData request);

    /**
     * Commits offsets as part of a transaction. They take effect when the transaction is committed.
     *
     * @param client with the version of the TxnOffsetCommit request
     * @param request the TxnOffsetCommit request, converted to an OffsetCommit request
     */
    CompletableFuture<OffsetCommitResponseData> commitInTransaction(
            GroupClient client, TransactionalProducer producer, OffsetCommitRequestData request);

    /** Returns the offsets that the open transactions of some producers have committed in a shard. Fails with the shard's error. */
    CompletableFuture<List<PendingOffset>> pendingOffsets(int shard, Set<Long> producerIds);

    /** Returns the committed offsets of one group. Returns all of them if the topics of the request are null. */
    CompletableFuture<OffsetFetchResponseGroup> fetchOffsets(
            GroupClient client, OffsetFetchRequestGroup request, boolean requireStable);

    CompletableFuture<OffsetDeleteResponseData> deleteOffsets(GroupClient client, OffsetDeleteRequestData request);

    /** Returns one entry for each ID, in the same order. */
    CompletableFuture<List<DescribedGroup>> describeGroups(GroupClient client, List<String> groupIds);

    CompletableFuture<ListGroupsResponseData> listGroups(GroupClient client, ListGroupsRequestData request);

    /** Returns one entry for each ID, in the same order. */
    CompletableFuture<List<DeletableGroupResult>> deleteGroups(GroupClient client, List<String> groupIds);

    /**
     * Writes a transaction marker to a partition of {@code __consumer_offsets}, and with it commits or discards the
     * offsets of the transaction (KIP-98).
     *
     * @return NONE when the marker is committed to the log and the offsets have taken effect
     */
    CompletableFuture<Errors> completeTransaction(
            int partition,
            long producerId,
            short producerEpoch,
            TransactionMarker marker,
            TransactionVerificationState terms);

    @Override
    void close();

    /**
     * The client that sent a request.
     *
     * @param apiVersion version of the request, on which the rules of the protocol depend
     * @param clientHost a slash and the IP address, as Kafka shows it
     * @param visibleTopics the topics that the client may see. Its regular expressions match no others
     * @param isBroker whether it is a broker of this cluster, such as the one that copies groups to a standby
     */
    record GroupClient(
            short apiVersion, String clientId, String clientHost, Predicate<String> visibleTopics, boolean isBroker) {
        /** A client for requests without regular expressions. It sees no topics. */
        public GroupClient(short apiVersion, String clientId, String clientHost) {
            this(apiVersion, clientId, clientHost, _ -> false, false);
        }
    }

    /** An offset that the open transaction of a producer has committed. */
    record PendingOffset(long producerId, OffsetCommitKey key) {}

    /**
     * The producer of a transaction.
     *
     * @param verification the transaction coordinator's confirmation that the partition belongs to the transaction
     *     (KIP-890); null if the transaction is already open in the log of the partition
     */
    record TransactionalProducer(
            long id, short epoch, @Nullable Verification verification) {}
}
