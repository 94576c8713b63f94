package io.millrace.monitoring.api;

import io.millrace.broker.activity.ActivityQuery;
import io.millrace.broker.activity.ActivityRows.ChangeRow;
import io.millrace.broker.activity.ChangeHistory;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.audit.AuditedChanges;
import io.millrace.replication.Replication;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogRepairs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Gives up damaged offsets of this broker's replica, and passes on all other IncrementalAlterConfigs requests. The request sets
 * {@link #KEY} of this broker, so that a client sends it here. It fails with RESOURCE_NOT_FOUND if no damaged range lies within its offsets,
 * for example because a last attempt has repaired them.
 */
public final class GiveUpHandler<Q extends ApiMessage> extends ForwardingHandler<Q> {
    /** No configuration key can have this name. */
    public static final String KEY = ActivityQuery.PREFIX + "give-up";

    private static final Pattern VALUE =
            Pattern.compile("([^:]{1,249}):(\\d{1,9}):(\\d{1,18}):(\\d{1,18}):(true|false)");

    private final Replication replication;
    private final ChangeHistory history;

    private GiveUpHandler(ApiHandler<Q> handler, Replication replication, ChangeHistory history) {
        super(handler);
        this.replication = replication;
        this.history = history;
    }

    /** Adds giving up to the handlers of a broker, and its repairs to the history of changes. */
    public static List<ApiHandler<?>> before(
            List<ApiHandler<?>> handlers, Replication replication, ChangeHistory history) {
        replication
                .repairs()
                .events()
                .listen((topic, change) ->
                        history.add(new ChangeRow(System.currentTimeMillis(), "topic", topic, change, "", "", "")));
        return beforeAlterConfigs(handlers, handler -> new GiveUpHandler<>(handler, replication, history));
    }

    /** The value of {@link #KEY} with which a client asks for it. */
    public static String value(TopicPartition partition, long firstOffset, long lastOffset, boolean force) {
        return partition.topic() + ':' + partition.partition() + ':' + firstOffset + ':' + lastOffset + ':' + force;
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        var action = new BrokerAction(replication.replicas().brokerId(), KEY);
        Matcher value = VALUE.matcher(action.valueIn(request).orElse(""));
        if (!value.matches()) {
            return handler.handle(context, request);
        }
        var partition = new TopicPartition(value.group(1), Integer.parseInt(value.group(2)));
        var offsets = new LogRepairs.Offsets(Long.parseLong(value.group(3)), Long.parseLong(value.group(4)));
        return CompletableFuture.completedFuture(context)
                .thenCompose(_ -> giveUp(context, partition, offsets, Boolean.parseBoolean(value.group(5))))
                .handle((_, failure) -> {
                    ApiError error = failure == null ? ApiError.NONE : ApiError.fromThrowable(failure);
                    if (!(error.exception() instanceof AuthorizationException)) { // a denial has a line of its own
                        AuditedChanges.log(
                                context,
                                "GiveUpOffsets",
                                "offsets " + offsets + " of partition " + partition,
                                error.error());
                    }
                    return action.response(error);
                });
    }

    private CompletableFuture<Void> giveUp(
            RequestContext context, TopicPartition partition, LogRepairs.Offsets offsets, boolean force) {
        context.access().requireOnCluster(AclOperation.ALTER);
        if (!context.access().permits(AclOperation.DELETE, ResourceType.TOPIC, partition.topic())) {
            throw new TopicAuthorizationException(context.principal() + " needs the operation DELETE on the topic.");
        }
        Partition replica = replication.replicas().partition(partition.topic(), partition.partition());
        if (replica == null) {
            throw new UnknownTopicOrPartitionException("This broker has no replica of " + partition + ".");
        }
        return replication.repairs().giveUp(replica, offsets, force).thenAccept(ranges -> {
            if (ranges.isEmpty()) {
                throw new ResourceNotFoundException(
                        "No damaged range of " + partition + " lies within the offsets " + offsets + ".");
            }
            String reason = force ? "forced" : "no replica has an intact copy";
            ranges.forEach(range -> history.add(new ChangeRow(
                    context.nowMs(),
                    "topic",
                    partition.topic(),
                    "partition " + partition.partition() + ": damaged offsets " + range + " given up on broker "
                            + replication.replicas().brokerId() + ": " + reason,
                    context.principal().toString(),
                    context.clientId(),
                    context.clientAddress().getHostAddress())));
        });
    }
}
