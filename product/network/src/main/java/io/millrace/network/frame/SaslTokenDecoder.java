package io.millrace.network.frame;

import io.millrace.protocol.ApiRegistry;
import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.RequestDecoder;
import io.millrace.protocol.RequestHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Decodes frames that hold nothing but a SASL token. Clients send them after version 0 of SaslHandshake (KIP-43). Each
 * becomes a SaslAuthenticate request.
 */
public final class SaslTokenDecoder extends RequestDecoder {
    private static final RequestHeader HEADER =
            new RequestHeader(ApiKeys.SASL_AUTHENTICATE, (short) 0, (short) 0, 0, "");

    public SaslTokenDecoder(ApiRegistry registry) {
        super(registry);
    }

    @Override
    public ApiRequest decode(ByteBuffer frame) {
        byte[] token = new byte[frame.remaining()];
        frame.get(token);
        return new ApiRequest(HEADER, new SaslAuthenticateRequestData().setAuthBytes(token));
    }
}
