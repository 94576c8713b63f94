package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.EncodedRecord;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardRouter;
import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.ShardedCoordinator;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.ListAll;
import io.millrace.coordinator.group.classic.ClassicGroupResponses;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.group.share.ShareGroupHeartbeat;
import io.millrace.coordinator.group.share.ShareGroupPartitions;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.streams.HeartbeatRequestValidation;
import io.millrace.coordinator.group.streams.StreamsHeartbeat;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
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
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of the group protocols: checks what does not depend on the state of the group, sends each request
 * to the shard that stores the group, and combines the replies of several shards. Safe for any thread.
 */
public final class GroupCoordinatorService extends ShardedCoordinator implements GroupCoordinator {
    private static final int FIRST_VERSION_WITH_NULL_PROTOCOL = 7;
    /**
     * How many characters of a client ID its member IDs contain. Member IDs must not exceed the maximum length of a
     * string in the protocol.
     */
    private static final int MAX_MEMBER_ID_PREFIX = 1024;

    private final GroupConfig config;
    private final ShardRuntime<GroupShardCommand, GroupShardChange> runtime;
    private final ShardRouter<GroupShardCommand, GroupShardChange> router;
    private final Supplier<String> memberIds;
    private final ConsumerHeartbeatValidation heartbeatValidation;
    private final ShareStateStore shareStates;

    /**
     * Creates a coordinator that leads no shard yet. Closing it does not stop the threads of the environment.
     *
     * @param memberIds generates the random part of member IDs
     * @param contextSource supplies the topics and configuration for consumer groups
     */
    public static GroupCoordinator create(
            GroupConfig config,
            ShardEnvironment environment,
            Supplier<String> memberIds,
            GroupContextSource contextSource,
            ShareStateStore shareStates) {
        var runtime = new ShardRuntime<>(
                config.offsetsTopicPartitions(),
                new GroupCoordinatorShardFactory(config, contextSource),
                environment,
                new ShardLimits(config.maxWaitingRequests(), config.maxBatchBytes()));
        var validation = new ConsumerHeartbeatValidation(contextSource, environment.loader());
        return new GroupCoordinatorService(config, runtime, memberIds, validation, shareStates);
    }

    /** @param shareStates the delivery state of share groups, which is deleted with them */
    public GroupCoordinatorService(
            GroupConfig config,
            ShardRuntime<GroupShardCommand, GroupShardChange> runtime,
            Supplier<String> memberIds,
            ConsumerHeartbeatValidation heartbeatValidation,
            ShareStateStore shareStates) {
        this.shareStates = shareStates;
        this.config = config;
        this.runtime = runtime;
        this.router = new ShardRouter<>(runtime);
        this.memberIds = memberIds;
        this.heartbeatValidation = heartbeatValidation;
    }

    @Override
    public int partitionFor(String groupId) {
        return runtime.shardOf(groupId);
    }

    @Override
    protected ShardRuntime<?, ?> runtime() {
        return runtime;
    }

    @Override
    public void onTopicsDeleted(List<String> topics) {
        runtime.executeOnAll(new GroupShardCommand.TopicsDeleted(List.copyOf(topics)));
    }

    @Override
    public void onTopicsChanged(List<String> topics) {
        runtime.executeOnAll(new GroupShardCommand.TopicsChanged(List.copyOf(topics)));
    }

    /** Sends a command to the shard of a group. An empty group ID is answered with INVALID_GROUP_ID. */
    private <T> CompletableFuture<T> submit(
            String groupId, Function<Errors, T> onError, Function<ReplyHandle<T>, GroupShardCommand> command) {
        return groupId.isEmpty()
                ? CompletableFuture.completedFuture(onError.apply(Errors.INVALID_GROUP_ID))
                : router.submit(groupId, onError, command);
    }

    @Override
    public CompletableFuture<ConsumerGroupHeartbeatResponseData> consumerGroupHeartbeat(
            GroupClient client, ConsumerGroupHeartbeatRequestData request) {
        RequestRejection rejection = heartbeatValidation.validate(request, client.apiVersion());
        if (rejection != null) {
            return CompletableFuture.completedFuture(rejection.toHeartbeatResponse());
        }
        if (request.memberId().isEmpty()) {
            request.setMemberId(memberIds.get());
        }
        return heartbeatValidation
                .resolveRegex(request)
                .thenCompose(resolved -> router.submit(
                        request.groupId(),
                        error -> new ConsumerGroupHeartbeatResponseData()
                                .setErrorCode(error.code())
                                .setErrorMessage(explain(request.groupId(), error)),
                        replyHandle -> new GroupShardCommand.ConsumerHeartbeat(client, request, replyHandle)));
    }

    @Override
    public CompletableFuture<List<ConsumerGroupDescribeResponseData.DescribedGroup>> describeConsumerGroups(
            List<String> groupIds) {
        return ShardRouter.submitEach(
                groupIds,
                groupId -> router.submit(
                        groupId,
                        error -> new ConsumerGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(groupId)
                                .setErrorCode(error.code()),
                        replyHandle -> new GroupShardCommand.ConsumerDescribe(groupId, replyHandle)));
    }

    @Override
    public CompletableFuture<ShareGroupHeartbeatResponseData> shareGroupHeartbeat(
            GroupClient client, ShareGroupHeartbeatRequestData request) {
        RequestRejection rejection = ShareGroupHeartbeat.validate(request);
        return rejection != null
                ? CompletableFuture.completedFuture(ShareGroupHeartbeat.error(rejection))
                : router.submit(
                        request.groupId(),
                        error -> new ShareGroupHeartbeatResponseData()
                                .setErrorCode(error.code())
                                .setErrorMessage(explain(request.groupId(), error)),
                        replyHandle -> new GroupShardCommand.ShareHeartbeat(client, request, replyHandle));
    }

    @Override
    public CompletableFuture<List<ShareGroupDescribeResponseData.DescribedGroup>> describeShareGroups(
            List<String> groupIds) {
        return ShardRouter.submitEach(
                groupIds,
                groupId -> submit(
                        groupId,
                        error -> new ShareGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(groupId)
                                .setErrorCode(error.code()),
                        replyHandle -> new GroupShardCommand.ShareDescribe(groupId, replyHandle)));
    }

    @Override
    public CompletableFuture<StreamsHeartbeat> streamsGroupHeartbeat(
            GroupClient client, StreamsGroupHeartbeatRequestData request) {
        RequestRejection rejection = HeartbeatRequestValidation.validate(request);
        return rejection != null
                ? CompletableFuture.completedFuture(StreamsHeartbeat.rejected(rejection))
                : router.submit(
                        request.groupId(),
                        error -> StreamsHeartbeat.failed(error, explain(request.groupId(), error)),
                        replyHandle -> new GroupShardCommand.StreamsHeartbeatRequest(client, request, replyHandle));
    }

    @Override
    public CompletableFuture<List<StreamsGroupDescribeResponseData.DescribedGroup>> describeStreamsGroups(
            List<String> groupIds) {
        return ShardRouter.submitEach(
                groupIds,
                groupId -> submit(
                        groupId,
                        error -> new StreamsGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(groupId)
                                .setErrorCode(error.code()),
                        replyHandle -> new GroupShardCommand.StreamsDescribe(groupId, replyHandle)));
    }

    @Override
    public CompletableFuture<ShareGroupPartitions> sharePartitions(String groupId) {
        return submit(
                groupId,
                ShareGroupPartitions::failed,
                replyHandle -> new GroupShardCommand.FindSharePartitions(groupId, replyHandle));
    }

    @Override
    public CompletableFuture<ShareGroupPartitions> changeSharePartitions(
            String groupId, List<ShareStateTopic> added, Set<Uuid> removedTopics) {
        return submit(
                groupId,
                ShareGroupPartitions::failed,
                replyHandle ->
                        new GroupShardCommand.ChangeSharePartitions(groupId, added, removedTopics, true, replyHandle));
    }

    @Override
    public CompletableFuture<ShareGroupPartitions> addSharePartitions(String groupId, ShareStateTopic added) {
        return submit(
                groupId,
                ShareGroupPartitions::failed,
                replyHandle -> new GroupShardCommand.ChangeSharePartitions(
                        groupId, List.of(added), Set.of(), false, replyHandle));
    }

    @Override
    public CompletableFuture<JoinGroupResponseData> joinGroup(GroupClient client, JoinGroupRequestData request) {
        Function<Errors, JoinGroupResponseData> onError =
                error -> ClassicGroupResponses.joinError(request.memberId(), error);
        CompletableFuture<JoinGroupResponseData> response;
        if (!request.groupId().isEmpty() && !isValidSessionTimeout(request.sessionTimeoutMs())) {
            response = CompletableFuture.completedFuture(onError.apply(Errors.INVALID_SESSION_TIMEOUT));
        } else {
            response = submit(
                    request.groupId(),
                    onError,
                    replyHandle ->
                            new GroupShardCommand.Join(client, request, newMemberId(client, request), replyHandle));
        }
        return response.thenApply(data -> forVersion(data, client.apiVersion()));
    }

    private boolean isValidSessionTimeout(int timeoutMs) {
        return timeoutMs >= config.minSessionTimeoutMs() && timeoutMs <= config.maxSessionTimeoutMs();
    }

    /** Replaces a null protocol name, which versions before 7 do not allow. */
    private static JoinGroupResponseData forVersion(JoinGroupResponseData response, short version) {
        return version < FIRST_VERSION_WITH_NULL_PROTOCOL && response.protocolName() == null
                ? response.setProtocolName(JoinGroupRequest.UNKNOWN_PROTOCOL_NAME)
                : response;
    }

    /** Starts member IDs with the client ID or instance ID, as Kafka does, so that operators recognise the members. */
    private String newMemberId(GroupClient client, JoinGroupRequestData request) {
        String instanceId = request.groupInstanceId();
        String prefix = instanceId == null ? client.clientId() : instanceId;
        return prefix.substring(0, Math.min(prefix.length(), MAX_MEMBER_ID_PREFIX)) + "-" + memberIds.get();
    }

    @Override
    public CompletableFuture<SyncGroupResponseData> syncGroup(GroupClient client, SyncGroupRequestData request) {
        return submit(
                request.groupId(),
                GroupCoordinatorService::syncError,
                replyHandle -> new GroupShardCommand.Sync(request, replyHandle));
    }

    /** Makes the member join again while the shard is loaded. Java consumers stop at COORDINATOR_LOAD_IN_PROGRESS here. */
    private static SyncGroupResponseData syncError(Errors error) {
        return ClassicGroupResponses.syncError(
                error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.REBALANCE_IN_PROGRESS : error);
    }

    @Override
    public CompletableFuture<HeartbeatResponseData> heartbeat(GroupClient client, HeartbeatRequestData request) {
        return submit(
                request.groupId(),
                GroupCoordinatorService::heartbeatError,
                replyHandle -> new GroupShardCommand.Heartbeat(request, replyHandle));
    }

    /** Accepts heartbeats while the shard is loaded, because all sessions start again afterwards. */
    private static HeartbeatResponseData heartbeatError(Errors error) {
        return ClassicGroupResponses.heartbeat(error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.NONE : error);
    }

    @Override
    public CompletableFuture<LeaveGroupResponseData> leaveGroup(GroupClient client, LeaveGroupRequestData request) {
        return submit(
                request.groupId(),
                ClassicGroupResponses::leaveError,
                replyHandle -> new GroupShardCommand.Leave(client, request, replyHandle));
    }

    /** Accepts an empty group ID, as old clients without group management use one. */
    @Override
    public CompletableFuture<OffsetCommitResponseData> commitOffsets(
            GroupClient client, OffsetCommitRequestData request) {
        return router.submit(
                request.groupId(),
                error -> OffsetCommitRequest.getErrorResponse(request, error),
                replyHandle -> new GroupShardCommand.CommitOffsets(client, request, replyHandle));
    }

    @Override
    public CompletableFuture<OffsetCommitResponseData> commitInTransaction(
            GroupClient client, TransactionalProducer producer, OffsetCommitRequestData request) {
        return router.submit(
                request.groupId(),
                error -> OffsetCommitRequest.getErrorResponse(request, error),
                replyHandle -> new GroupShardCommand.CommitInTransaction(client, producer, request, replyHandle));
    }

    @Override
    public CompletableFuture<List<PendingOffset>> pendingOffsets(int shard, Set<Long> producerIds) {
        return runtime.<ShardRouter.ShardList<PendingOffset>>submit(
                        shard,
                        error -> new ShardRouter.ShardList<>(error, List.of()),
                        replyHandle -> new GroupShardCommand.ListPendingOffsets(producerIds, replyHandle))
                .thenApply(list -> {
                    list.error().maybeThrow();
                    return list.entries();
                });
    }

    @Override
    public CompletableFuture<OffsetFetchResponseGroup> fetchOffsets(
            GroupClient client, OffsetFetchRequestGroup request, boolean requireStable) {
        return router.submit(
                request.groupId(),
                error -> new OffsetFetchResponseGroup()
                        .setGroupId(request.groupId())
                        .setErrorCode(error.code()),
                replyHandle -> new GroupShardCommand.FetchOffsets(request, requireStable, replyHandle));
    }

    @Override
    public CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
            GroupClient client, OffsetDeleteRequestData request) {
        return submit(
                request.groupId(),
                error -> new OffsetDeleteResponseData().setErrorCode(error.code()),
                replyHandle -> new GroupShardCommand.DeleteOffsets(request, replyHandle));
    }

    @Override
    public CompletableFuture<List<DescribedGroup>> describeGroups(GroupClient client, List<String> groupIds) {
        return ShardRouter.submitEach(
                groupIds,
                groupId -> router.submit(
                        groupId,
                        error -> new DescribedGroup().setGroupId(groupId).setErrorCode(error.code()),
                        replyHandle -> new GroupShardCommand.Describe(client, groupId, replyHandle)));
    }

    @Override
    public CompletableFuture<List<DeletableGroupResult>> deleteGroups(GroupClient client, List<String> groupIds) {
        return ShardRouter.submitEach(
                groupIds,
                groupId -> deleteShareState(groupId).thenCompose(stateError -> {
                    Function<Errors, DeletableGroupResult> onError = error ->
                            new DeletableGroupResult().setGroupId(groupId).setErrorCode(error.code());
                    return stateError == Errors.NONE
                            ? router.submit(
                                    groupId, onError, replyHandle -> new GroupShardCommand.Delete(groupId, replyHandle))
                            : CompletableFuture.completedFuture(onError.apply(stateError));
                }));
    }

    /**
     * Deletes the delivery state of a share group without members. That comes before the group itself, which knows the
     * partitions, so that a failed request can be repeated.
     */
    private CompletableFuture<Errors> deleteShareState(String groupId) {
        return sharePartitions(groupId).thenCompose(group -> {
            List<SharePartitionKey> partitions = group.hasMembers()
                    ? List.of()
                    : group.topics().stream()
                            .flatMap(topic -> topic.partitions().stream()
                                    .map(index -> new SharePartitionKey(groupId, topic.id(), index)))
                            .toList();
            CompletableFuture<Errors> result = CompletableFuture.completedFuture(Errors.NONE);
            for (SharePartitionKey partition : partitions) {
                CompletableFuture<ShareStateResult> deletion =
                        shareStates.submit(new ShareStateRequest.Delete(partition));
                result = result.thenCombine(deletion, (error, done) -> error == Errors.NONE ? done.error() : error);
            }
            return result;
        });
    }

    @Override
    public CompletableFuture<ListGroupsResponseData> listGroups(GroupClient client, ListGroupsRequestData request) {
        Set<String> states = lowerCase(request.statesFilter());
        Set<String> types = lowerCase(request.typesFilter());
        return router.<ListedGroup>list(replyHandle -> new ListAll(states, types, replyHandle))
                .thenApply(list -> new ListGroupsResponseData()
                        .setErrorCode(list.error().code())
                        .setGroups(list.entries()));
    }

    private static Set<String> lowerCase(List<String> names) {
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<Errors> completeTransaction(
            int partition,
            long producerId,
            short producerEpoch,
            TransactionMarker marker,
            TransactionVerificationState terms) {
        EncodedRecord.EndOfTransaction end =
                new EncodedRecord.EndOfTransaction(producerId, producerEpoch, marker, terms);
        return runtime.submit(
                partition, error -> error, replyHandle -> new GroupShardCommand.EndTransaction(end, replyHandle));
    }

    private @Nullable String explain(String groupId, Errors error) {
        return router.runtime().owners().explain(groupId, error);
    }
}
