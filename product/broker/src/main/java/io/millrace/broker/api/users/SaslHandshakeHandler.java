package io.millrace.broker.api.users;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.SaslSession;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;

/** SaslHandshake, versions 0 and 1 (KIP-43): selects the SASL mechanism. On listeners without SASL it is an error. */
public final class SaslHandshakeHandler implements ApiHandler<SaslHandshakeRequestData> {
    @Override
    public Class<SaslHandshakeRequestData> requestType() {
        return SaslHandshakeRequestData.class;
    }

    @Override
    public CompletionStage<SaslHandshakeResponseData> handle(RequestContext context, SaslHandshakeRequestData request) {
        SaslSession session = context.login();
        return session == null
                ? CompletableFuture.completedFuture(
                        new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code()))
                : session.begin(request.mechanism(), context.apiVersion());
    }
}
