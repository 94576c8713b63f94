package io.millrace.protocol.wire;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestUtils;

/** Sends requests, and decodes their responses in the same order. */
public record WireConnection(FrameChannel channel, String clientId) implements Closeable {
    /** Encodes a request with its size field. */
    public static ByteBuffer request(ApiMessage body, short version, String clientId) {
        var header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion(version)
                .setClientId(clientId);
        short headerVersion = ApiKeys.forId(body.apiKey()).requestHeaderVersion(version);
        ByteBuffer bytes = RequestUtils.serialize(header, headerVersion, body, version);
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .flip();
    }

    public static void requireSuccess(short errorCode) {
        Errors.forCode(errorCode).maybeThrow();
    }

    /** Sends a request, and fills the given response. */
    public <T extends ApiMessage> T call(ApiMessage request, int version, T response) throws IOException {
        send(request(request, (short) version, clientId));
        return receive(response, (short) version);
    }

    public void send(ByteBuffer frame) throws IOException {
        channel.send(frame.duplicate());
    }

    /** Fills a response. Its records are valid until the next call. */
    <T extends ApiMessage> T receive(T response, short version) throws IOException {
        var frame = new ByteBufferAccessor(channel.receive());
        new ResponseHeaderData().read(frame, ApiKeys.forId(response.apiKey()).responseHeaderVersion(version));
        response.read(frame, version);
        return response;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
