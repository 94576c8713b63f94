package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.group.share.ShareGroupPartitions;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/** DeleteGroups, versions 0 to 3 (KIP-229). A group that the request names more than once has one result. */
public record DeleteGroupsHandler(MetadataLog metadata, GroupCoordinator groups)
        implements ApiHandler<DeleteGroupsRequestData> {
    @Override
    public Class<DeleteGroupsRequestData> requestType() {
        return DeleteGroupsRequestData.class;
    }

    @Override
    public CompletionStage<DeleteGroupsResponseData> handle(RequestContext context, DeleteGroupsRequestData request) {
        boolean isGuarded = !context.access().isBroker() && ReadOnly.followsAnotherCluster(metadata.image());
        GroupClient client = ClientInfo.of(context);
        List<CompletableFuture<DeletableGroupResult>> results = request.groupsNames().stream()
                .distinct()
                .map(id -> isGuarded ? deleteUnlessReadOnly(client, id) : delete(client, id))
                .toList();
        return Futures.collect(results).thenApply(all -> {
            var response = new DeleteGroupsResponseData();
            all.forEach(response.results()::add);
            return response;
        });
    }

    private CompletableFuture<DeletableGroupResult> delete(GroupClient client, String id) {
        return groups.deleteGroups(client, List.of(id)).thenApply(List::getFirst);
    }

    private CompletableFuture<DeletableGroupResult> deleteUnlessReadOnly(GroupClient client, String id) {
        var allOffsets = new OffsetFetchRequestGroup().setGroupId(id).setTopics(null);
        return groups.fetchOffsets(client, allOffsets, false)
                .thenCombine(groups.sharePartitions(id), (offsets, queue) -> refusal(id, offsets, queue))
                .thenCompose(refusal ->
                        refusal.map(CompletableFuture::completedFuture).orElseGet(() -> delete(client, id)));
    }

    /** A group has either offsets or delivery state, so the coordinator does not find it for one of the two. */
    private Optional<DeletableGroupResult> refusal(
            String id, OffsetFetchResponseGroup offsets, ShareGroupPartitions queue) {
        var result = new DeletableGroupResult().setGroupId(id);
        List<String> topics = Stream.concat(
                        offsets.topics().stream().map(OffsetFetchResponseTopics::name),
                        queue.topics().stream().map(ShareStateTopic::name))
                .toList();
        return Stream.of(Errors.forCode(offsets.errorCode()), queue.error())
                .filter(error -> error != Errors.NONE && error != Errors.GROUP_ID_NOT_FOUND)
                .findFirst()
                .map(error -> result.setErrorCode(error.code()))
                .or(() -> ReadOnly.groupDeletion(metadata.image(), id, topics)
                        .map(reason -> result.setErrorCode(Errors.POLICY_VIOLATION.code())
                                .setErrorMessage(reason)));
    }
}
