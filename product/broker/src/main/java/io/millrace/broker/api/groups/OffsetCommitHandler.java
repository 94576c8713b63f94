package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.metadata.MetadataLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;

/**
 * OffsetCommit, versions 2 to 10 (KIP-211, 320, 345, 848). This handler rejects offsets of topics and partitions that
 * do not exist. The group coordinator commits the others; it gets both the name and the id of each topic.
 */
public record OffsetCommitHandler(MetadataLog metadata, GroupCoordinator groups)
        implements ApiHandler<OffsetCommitRequestData> {
    private static final short FIRST_VERSION_WITH_TOPIC_IDS = 10;

    @Override
    public Class<OffsetCommitRequestData> requestType() {
        return OffsetCommitRequestData.class;
    }

    @Override
    public CompletionStage<OffsetCommitResponseData> handle(RequestContext context, OffsetCommitRequestData request) {
        return commit(ClientInfo.of(context), request, context.access().isBroker());
    }

    /** The caller has checked the permissions. */
    public CompletionStage<OffsetCommitResponseData> commit(
            GroupCoordinator.GroupClient client, OffsetCommitRequestData request) {
        return commit(client, request, false);
    }

    private CompletionStage<OffsetCommitResponseData> commit(
            GroupCoordinator.GroupClient client, OffsetCommitRequestData request, boolean isBroker) {
        boolean byId = client.apiVersion() >= FIRST_VERSION_WITH_TOPIC_IDS;
        ResolvedOffsetCommit commit = new ResolvedOffsetCommit(metadata.image(), request, byId, isBroker);
        if (commit.isEmpty()) {
            return CompletableFuture.completedFuture(commit.response());
        }
        return groups.commitOffsets(client, request).thenApply(commit::merge);
    }
}
