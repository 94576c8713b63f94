package io.millrace.monitoring.api;

import io.millrace.broker.activity.ActivityRows.ChangeRow;
import io.millrace.broker.activity.ChangeHistory;
import io.millrace.broker.activity.OffsetChanges;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Adds the successful parts of administrative requests to the history of changes. */
public final class ChangeRecorder<Q extends ApiMessage> extends ForwardingHandler<Q> {
    static final Set<ApiKeys> KEYS = Set.of(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.CREATE_ACLS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.OFFSET_COMMIT);

    private final ChangeHistory history;
    private final Supplier<ClusterImage> image;

    ChangeRecorder(ApiHandler<Q> handler, ChangeHistory history, Supplier<ClusterImage> image) {
        super(handler);
        this.history = history;
        this.image = image;
    }

    public static List<ApiHandler<?>> before(
            List<ApiHandler<?>> handlers, ChangeHistory history, Supplier<ClusterImage> image) {
        return handlers.stream()
                .<ApiHandler<?>>map(
                        each -> KEYS.contains(each.key()) ? new ChangeRecorder<>(each, history, image) : each)
                .toList();
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        if (request instanceof OffsetCommitRequestData commit && !OffsetChanges.isReset(commit, context.clientId())) {
            return handler.handle(context, request);
        }
        ClusterImage before = image.get();
        RequestedChanges.Sink sink = (kind, name, change) -> history.add(new ChangeRow(
                context.nowMs(),
                kind,
                name,
                change,
                context.principal().toString(),
                context.clientId(),
                context.clientAddress().getHostAddress()));
        return handler.handle(context, request).thenApply(response -> {
            if (response != null) {
                new RequestedChanges(before, image.get(), sink).describe(request, response);
            }
            return response;
        });
    }
}
