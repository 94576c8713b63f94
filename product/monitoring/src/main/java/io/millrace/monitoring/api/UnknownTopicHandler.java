package io.millrace.monitoring.api;

import io.millrace.broker.activity.ActivityQuery;
import io.millrace.broker.activity.ChangeHistory;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.audit.AuditedChanges;
import io.millrace.broker.unknown.UnknownTopics;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Adopts or discards unknown logs, and passes on all other IncrementalAlterConfigs requests. The request sets {@link #KEY} of this
 * broker, so that a client sends it here.
 */
public final class UnknownTopicHandler<Q extends ApiMessage> extends ForwardingHandler<Q> {
    /** No configuration key can have this name. */
    public static final String KEY = ActivityQuery.PREFIX + "unknown-logs";

    private static final Pattern VALUE = Pattern.compile(
            "(?<id>[\\w-]{22}):(?:discard|adopt:(?<partitions>\\d{1,9}):(?<force>true|false):(?<name>.{0,249}))");

    private final UnknownTopics topics;
    private final Executor blocking = new BlockingPool("unknown-logs", 1);

    private UnknownTopicHandler(ApiHandler<Q> handler, UnknownTopics topics) {
        super(handler);
        this.topics = topics;
    }

    public static List<ApiHandler<?>> before(List<ApiHandler<?>> handlers, UnknownTopics topics) {
        return beforeAlterConfigs(handlers, handler -> new UnknownTopicHandler<>(handler, topics));
    }

    /** The value of {@link #KEY} for {@link UnknownTopics#adopt}. */
    public static String adopt(String topicId, String newName, int partitions, boolean force) {
        return topicId + ":adopt:" + partitions + ':' + force + ':' + newName;
    }

    /** The value of {@link #KEY} for {@link UnknownTopics#discard}. */
    public static String discard(String topicId) {
        return topicId + ":discard";
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        var action = new BrokerAction(topics.replicas().brokerId(), KEY);
        Optional<Matcher> value = action.valueIn(request).map(VALUE::matcher);
        return value.isEmpty()
                ? handler.handle(context, request)
                : CompletableFuture.supplyAsync(() -> action.response(run(context, value.get())), blocking);
    }

    private ApiError run(RequestContext context, Matcher value) {
        if (!value.matches()) {
            return new ApiError(
                    Errors.INVALID_REQUEST, "The topic id, the name or the number of partitions is invalid.");
        }
        String id = value.group("id");
        String name = value.group("name");
        ChangeHistory history = topics.activity().local().history();
        ApiError error = ApiError.NONE;
        try {
            if (name == null) {
                topics.discard(context.access(), id);
                history.addForTopic(
                        context,
                        id,
                        "unknown logs discarded on broker " + topics.replicas().brokerId());
            } else {
                int partitions = Integer.parseInt(value.group("partitions"));
                boolean force = Boolean.parseBoolean(value.group("force"));
                history.addForTopic(context, topics.adopt(context.access(), id, name, partitions, force), "adopted");
            }
        } catch (AuthorizationException e) {
            return ApiError.fromThrowable(e); // a denial has a line of its own in the audit log
        } catch (ApiException e) {
            error = ApiError.fromThrowable(e);
        } catch (IOException e) {
            error = new ApiError(Errors.UNKNOWN_SERVER_ERROR, e.getMessage());
        }
        AuditedChanges.log(
                context, name == null ? "DiscardUnknownLogs" : "AdoptTopic", "topic id " + id, error.error());
        return error;
    }
}
