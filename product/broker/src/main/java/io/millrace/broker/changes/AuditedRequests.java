package io.millrace.broker.changes;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.audit.AuditLog;
import io.millrace.broker.audit.ChangeSink;
import io.millrace.metadata.ClusterImage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Lists the requests of Kafka that are audited, and records their changes. An operation declares that itself. */
public final class AuditedRequests<Q extends ApiMessage> extends ForwardingHandler<Q> {
    static final Set<ApiKeys> KEYS = Set.of(
            ApiKeys.ADD_RAFT_VOTER,
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.CREATE_ACLS,
            ApiKeys.CREATE_DELEGATION_TOKEN,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.REMOVE_RAFT_VOTER,
            ApiKeys.RENEW_DELEGATION_TOKEN,
            ApiKeys.UNREGISTER_BROKER,
            ApiKeys.UNREGISTER_CONTROLLER,
            ApiKeys.UPDATE_FEATURES,
            ApiKeys.WRITE_TXN_MARKERS);

    private final ChangeSink history;
    private final Supplier<ClusterImage> image;

    private AuditedRequests(ApiHandler<Q> handler, ChangeSink history, Supplier<ClusterImage> image) {
        super(handler);
        this.history = history;
        this.image = image;
    }

    public static List<ApiHandler<?>> before(
            List<ApiHandler<?>> handlers, ChangeSink history, Supplier<ClusterImage> image) {
        return handlers.stream()
                .<ApiHandler<?>>map(
                        each -> KEYS.contains(each.key()) ? new AuditedRequests<>(each, history, image) : each)
                .toList();
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        if (!isChange(context, request)) {
            var response = handler.handle(context, request);
            return request instanceof OffsetCommitRequestData commit && commit.generationIdOrMemberEpoch() < 0
                    ? response.whenComplete((result, _) -> auditCommit(context, commit.groupId(), result))
                    : response;
        }
        ClusterImage before = image.get();
        return handler.handle(context, request).thenApply(response -> {
            if (response != null) {
                var changes = new RequestedChanges(
                        before,
                        image.get(),
                        (kind, name, change) -> history.changed(context.access(), kind, name, change));
                changes.describe(request, response)
                        .forEach(each -> AuditLog.changed(context.access(), key().name, each.resource(), each.error()));
            }
            return response;
        });
    }

    /** Kafka's tools reset offsets with the same request as a consumer that assigns its partitions itself. */
    private static void auditCommit(RequestContext context, String group, @Nullable ApiMessage response) {
        if (response instanceof OffsetCommitResponseData result
                && result.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> partition.errorCode() == Errors.NONE.code())) {
            AuditLog.committedWithoutMembership(context.access(), group);
        }
    }

    /** False for dry runs, and for the ordinary work of consumers and brokers. */
    private static boolean isChange(RequestContext context, ApiMessage request) {
        return switch (request) {
            case OffsetCommitRequestData _ -> false;
            case WriteTxnMarkersRequestData _ -> !context.mayBeBroker();
            case CreateTopicsRequestData data -> !data.validateOnly();
            case CreatePartitionsRequestData data -> !data.validateOnly();
            case AlterConfigsRequestData data -> !data.validateOnly();
            case IncrementalAlterConfigsRequestData data -> !data.validateOnly();
            case AlterClientQuotasRequestData data -> !data.validateOnly();
            case UpdateFeaturesRequestData data -> !data.validateOnly();
            default -> true;
        };
    }
}
