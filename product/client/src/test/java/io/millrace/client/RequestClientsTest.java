package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;

class RequestClientsTest {
    private static final int TIMEOUT_MS = 3_000;

    @Test
    void downloadOutlastsTheTimeLimitWhileBytesArrive() throws IOException {
        assertThat(download(0)).isInstanceOf(ApiVersionsResponse.class);
    }

    @Test
    void downloadFailsWhenBytesStopArriving() {
        assertThatThrownBy(() -> download(10))
                .isInstanceOf(DisconnectException.class)
                .hasMessageContaining("No bytes have arrived");
    }

    private static AbstractResponse download(int withheldBytes) throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var clients = new RequestClients(Map.of(
                        "bootstrap.servers", "127.0.0.1:" + server.getLocalPort(), "request.timeout.ms", TIMEOUT_MS))) {
            Thread.ofVirtual().start(new FutureTask<>(() -> serve(server, withheldBytes)));
            return clients.download(new Node(1, "127.0.0.1", server.getLocalPort()), new ApiVersionsRequest.Builder());
        }
    }

    /** Answers the handshake at once and the next request byte by byte, and then waits until the client has left. */
    private static int serve(ServerSocket server, int withheldBytes) throws IOException, InterruptedException {
        try (Socket socket = server.accept()) {
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(nextResponse(socket));
            byte[] response = nextResponse(socket);
            for (int index = 0; index < response.length - withheldBytes; index++) {
                socket.getOutputStream().write(response[index]);
                Thread.sleep(withheldBytes > 0 ? 0 : (TIMEOUT_MS + 1_000) / response.length);
            }
            return socket.getInputStream().read();
        }
    }

    private static byte[] nextResponse(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        var data = new ApiVersionsResponseData();
        data.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.API_VERSIONS));
        ByteBuffer body =
                MessageUtil.toByteBufferAccessor(data, header.apiVersion()).buffer();
        return ByteBuffer.allocate(2 * Integer.BYTES + body.remaining())
                .putInt(Integer.BYTES + body.remaining())
                .putInt(header.correlationId())
                .put(body)
                .array();
    }
}
