package io.millrace.broker.api;

import io.millrace.protocol.ApiRegistry.VersionRange;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one API key.
 *
 * <p>{@link RequestDispatcher} calls a handler on the connection's event loop, which the handler must not block: work
 * that may block runs on {@link RequestContext#blocking()}.
 *
 * <p>Expected failures are error codes in the response. If a handler throws or its future fails, the connection answers
 * with the error response of the request's type, using the error code from {@link io.millrace.protocol.ErrorMapping}. A
 * {@link ConnectionClosedException} closes the connection instead.
 *
 * @param <Q> message class of the request
 */
public interface ApiHandler<Q extends ApiMessage> {
    /** Message class of the request. */
    Class<Q> requestType();

    /** A handler overrides this only if its message class is not one of Kafka's. */
    default ApiKeys key() {
        return RequestTypes.key(requestType());
    }

    /** Lowest version that is advertised and accepted. */
    default short oldestVersion() {
        return key().oldestVersion();
    }

    /** Highest version that is advertised and accepted: the highest one that Kafka does not mark as unstable. */
    default short latestVersion() {
        return key().latestVersion(false);
    }

    default VersionRange versions() {
        return VersionRange.of(key(), oldestVersion(), latestVersion());
    }

    /**
     * Checks whether the client may send this request at all. The dispatcher calls it before {@link #handle}. Access to
     * single topics, groups or transactional ids is up to {@link #handle}, which reports it in the response.
     *
     * @throws AuthorizationException if the client may not
     */
    default void authorize(RequestContext context, Q request) {}

    /** Returns the response. Its value is null if the client expects none (Produce with acks=0). */
    CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request);
}
