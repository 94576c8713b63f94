package io.millrace.broker.access;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.security.acl.ClientAccess;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A handler behind the access rule of its API key. Requests of unrestricted clients go straight to the handler.
 *
 * @param <Q> message class of the request
 */
public final class AccessGuard<Q extends ApiMessage> extends ForwardingHandler<Q> {
    /**
     * Requests that brokers send to each other. At a listener without authentication, brokers cannot be told from clients. They must get
     * complete answers: a missing transaction would be aborted.
     */
    private static final Set<ApiKeys> BETWEEN_BROKERS =
            Set.of(ApiKeys.LIST_TRANSACTIONS, ApiKeys.DESCRIBE_TRANSACTIONS, ApiKeys.WRITE_TXN_MARKERS);

    private final AccessRule<ApiMessage, ApiMessage> rule;
    private final Supplier<ClusterImage> image;
    private final Predicate<ClusterImage> autoCreateTopics;

    private AccessGuard(
            ApiHandler<Q> handler,
            AccessRule<ApiMessage, ApiMessage> rule,
            Supplier<ClusterImage> image,
            Predicate<ClusterImage> autoCreateTopics) {
        super(handler);
        this.rule = rule;
        this.image = image;
        this.autoCreateTopics = autoCreateTopics;
    }

    /** @param autoCreateTopics {@code auto.create.topics.enable} */
    public static List<ApiHandler<?>> before(
            Collection<ApiHandler<?>> handlers,
            Supplier<ClusterImage> image,
            Predicate<ClusterImage> autoCreateTopics) {
        return handlers.stream()
                .<ApiHandler<?>>map(handler -> before(handler, image, autoCreateTopics))
                .toList();
    }

    private static <Q extends ApiMessage> AccessGuard<Q> before(
            ApiHandler<Q> handler, Supplier<ClusterImage> image, Predicate<ClusterImage> autoCreateTopics) {
        return new AccessGuard<>(handler, AccessRules.rule(handler.key()), image, autoCreateTopics);
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        ClientAccess access = context.access();
        if (access.isUnrestricted() || (context.mayBeBroker() && BETWEEN_BROKERS.contains(key()))) {
            return handler.handle(context, request);
        }
        Restriction<ApiMessage> restriction =
                rule.restrict(new Caller(access, context.apiVersion(), image.get(), autoCreateTopics), request);
        ApiMessage answer = restriction.answer();
        return answer != null
                ? CompletableFuture.completedFuture(answer)
                : handler.handle(context, request).thenApply(response -> complete(restriction, response));
    }

    private static @Nullable ApiMessage complete(Restriction<ApiMessage> restriction, @Nullable ApiMessage response) {
        if (response != null) {
            restriction.completion().accept(response);
        }
        return response;
    }
}
