package io.millrace.broker.api;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.jspecify.annotations.Nullable;

/**
 * SASL authentication of one connection (KIP-43, KIP-152), including re-authentication (KIP-368). Owned by the
 * connection's event loop.
 */
public interface SaslSession {
    /**
     * Starts authentication with a mechanism.
     *
     * @param version of the SaslHandshake request. After version 0 the client sends tokens without a Kafka request
     *     around them, and gets them back the same way
     */
    CompletionStage<SaslHandshakeResponseData> begin(String mechanism, short version);

    /** Evaluates the next token of the client. The value is null if the response has already been sent. */
    CompletionStage<? extends @Nullable SaslAuthenticateResponseData> proceed(byte[] token);
}
