package io.millrace.monitoring.api;

import io.millrace.broker.activity.ActivityQuery;
import io.millrace.broker.activity.ActivityRows.ChangeRow;
import io.millrace.broker.activity.ChangeHistory;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.audit.AuditedChanges;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.RefusedCommandException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Starts or ends the maintenance of a broker, and passes on all other IncrementalAlterConfigs requests. Like a report, the request names a
 * topic that cannot exist, {@code millrace:maintenance:start:ID} or {@code millrace:maintenance:end:ID}. A key of the broker's configuration
 * would not do: clients send changes of those to that broker, which may be down.
 */
public final class MaintenanceHandler<Q extends ApiMessage> extends ForwardingHandler<Q> {
    private static final String PREFIX = ActivityQuery.PREFIX + "maintenance:";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(start|end):(\\d{1,10})");
    private static final long TIMEOUT_MS = 30_000;

    private final MetadataLog metadata;
    private final ChangeHistory history;

    private MaintenanceHandler(ApiHandler<Q> handler, MetadataLog metadata, ChangeHistory history) {
        super(handler);
        this.metadata = metadata;
        this.history = history;
    }

    /** Adds maintenance to the handlers of a broker. */
    public static List<ApiHandler<?>> before(
            List<ApiHandler<?>> handlers, MetadataLog metadata, ChangeHistory history) {
        return beforeAlterConfigs(handlers, handler -> new MaintenanceHandler<>(handler, metadata, history));
    }

    /** The name of the topic resource with which a client asks for the change. */
    public static String resourceName(int brokerId, boolean start) {
        return PREFIX + (start ? "start:" : "end:") + brokerId;
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        var alter = (IncrementalAlterConfigsRequestData) request;
        if (alter.resources().size() != 1 || alter.validateOnly()) {
            return handler.handle(context, request);
        }
        AlterConfigsResource resource = alter.resources().iterator().next();
        Matcher name = NAME.matcher(resource.resourceName());
        if (resource.resourceType() != ConfigResource.Type.TOPIC.id()
                || !name.matches()
                || Long.parseLong(name.group(2)) > Integer.MAX_VALUE) {
            return handler.handle(context, request);
        }
        var command = new SetMaintenance(
                Integer.parseInt(name.group(2)), name.group(1).equals("start"), context.nowMs());
        return apply(context, command).thenApply(error -> {
            var response = new IncrementalAlterConfigsResponseData()
                    .setResponses(List.of(new AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName())
                            .setErrorCode(error.error().code())
                            .setErrorMessage(CommandResults.errorMessage(error))));
            AuditedChanges.log(context, key(), request, response);
            return response;
        });
    }

    private CompletableFuture<ApiError> apply(RequestContext context, SetMaintenance command) {
        try {
            context.access().requireOnCluster(AclOperation.ALTER);
            // A broker of an older version could not even read the command.
            FeatureLevel.require(metadata.image(), FeatureLevel.SELF_REPAIR);
        } catch (ClusterAuthorizationException e) {
            return CompletableFuture.completedFuture(ApiError.fromThrowable(e));
        } catch (RefusedCommandException e) {
            return CompletableFuture.completedFuture(new ApiError(e.error(), e.reason()));
        }
        boolean isChange = metadata.image().repair().isInMaintenance(command.brokerId()) != command.inMaintenance();
        return CommandResults.submit(metadata, command, TIMEOUT_MS).thenApply(error -> {
            if (isChange && error.isSuccess()) {
                history.add(row(context, command));
            }
            return error;
        });
    }

    private static ChangeRow row(RequestContext context, SetMaintenance command) {
        return new ChangeRow(
                context.nowMs(),
                "broker",
                Integer.toString(command.brokerId()),
                command.inMaintenance() ? "maintenance started" : "maintenance ended",
                context.principal().toString(),
                context.clientId(),
                context.clientAddress().getHostAddress());
    }
}
