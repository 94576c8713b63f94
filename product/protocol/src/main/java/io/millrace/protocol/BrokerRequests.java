package io.millrace.protocol;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends requests to other brokers. Safe for any thread. */
public interface BrokerRequests {
    /** Client id of brokers that fetch as followers. */
    String FOLLOWER_CLIENT_ID = "replica";

    /** Client id of brokers in other requests. */
    String BROKER_CLIENT_ID = "broker";

    /**
     * Sends a request and reads its response. Fails if the broker is unknown, unreachable, or does not respond in time;
     * it may have processed the request nevertheless. The future completes on the connection's event loop, which
     * dependent actions must not block.
     *
     * @param brokerId may be this broker's own id
     * @param version a version that every broker of the cluster supports
     * @param response an empty message, which the response is read into
     */
    <T extends ApiMessage> CompletableFuture<T> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, T response);

    /** Sends a request in its latest version. */
    default <T extends ApiMessage> CompletableFuture<T> sendLatest(int brokerId, ApiMessage request, T response) {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        return send(brokerId, key, key.latestVersion(), request, response);
    }
}
