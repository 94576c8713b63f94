package io.millrace.benchmarks.compare;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestUtils;

/** A blocking connection on loopback that costs little CPU, because the load shares the machine. One thread may send while another receives. */
final class WireConnection implements AutoCloseable {
    private final SocketChannel socket;
    private ByteBuffer received = ByteBuffer.allocateDirect(1024).limit(0);

    WireConnection(int port) throws IOException {
        socket = SocketChannel.open(address(port));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    /** Returns a buffer of at least this size that starts at a cache line, as those of the broker do. */
    private static ByteBuffer receiveBuffer(int bytes) {
        int cacheLineBytes = 64;
        return ByteBuffer.allocateDirect(bytes + 2 * cacheLineBytes).alignedSlice(cacheLineBytes);
    }

    static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Encodes a request with its size field. */
    static ByteBuffer request(ApiMessage body, short version) {
        var header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion(version)
                .setClientId("benchmark");
        short headerVersion = ApiKeys.forId(body.apiKey()).requestHeaderVersion(version);
        ByteBuffer bytes = RequestUtils.serialize(header, headerVersion, body, version);
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .flip();
    }

    static void requireSuccess(short errorCode) {
        Errors.forCode(errorCode).maybeThrow();
    }

    /** Sends a request, and fills the given response. */
    <T extends ApiMessage> T call(ApiMessage request, int version, T response) throws IOException {
        send(request(request, (short) version));
        return receive(response, (short) version);
    }

    void send(ByteBuffer frame) throws IOException {
        for (ByteBuffer rest = frame.duplicate(); rest.hasRemaining(); ) {
            socket.write(rest);
        }
    }

    /** Fills a response. Its records are valid until the next call. */
    <T extends ApiMessage> T receive(T response, short version) throws IOException {
        var frame = new ByteBufferAccessor(receiveFrame());
        new ResponseHeaderData().read(frame, ApiKeys.forId(response.apiKey()).responseHeaderVersion(version));
        response.read(frame, version);
        return response;
    }

    private ByteBuffer receiveFrame() throws IOException {
        await(Integer.BYTES);
        int size = received.getInt();
        await(size);
        ByteBuffer frame = received.slice(received.position(), size);
        received.position(received.position() + size);
        return frame;
    }

    private void await(int bytes) throws IOException {
        if (received.remaining() >= bytes) {
            return;
        }
        received =
                received.capacity() < bytes ? receiveBuffer(bytes + bytes / 4).put(received) : received.compact();
        while (received.position() < bytes) {
            if (socket.read(received) < 0) {
                throw new EOFException("The server has closed the connection");
            }
        }
        received.flip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
