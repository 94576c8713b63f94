package io.millrace.broker.api.users;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.SaslSession;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * SaslAuthenticate, versions 0 to 2 (KIP-152, KIP-368): carries the tokens of the SASL mechanism until authentication
 * has succeeded or failed.
 */
public final class SaslAuthenticateHandler implements ApiHandler<SaslAuthenticateRequestData> {
    @Override
    public Class<SaslAuthenticateRequestData> requestType() {
        return SaslAuthenticateRequestData.class;
    }

    @Override
    public CompletionStage<? extends @Nullable SaslAuthenticateResponseData> handle(
            RequestContext context, SaslAuthenticateRequestData request) {
        SaslSession session = context.login();
        return session == null
                ? CompletableFuture.completedFuture(new SaslAuthenticateResponseData()
                        .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
                        .setErrorMessage(
                                "SaslAuthenticate request received after successful authentication: this listener does not use SASL. Connect to a SASL listener, or set the client's"
                                        + " security.protocol to PLAINTEXT or SSL."))
                : session.proceed(request.authBytes());
    }
}
