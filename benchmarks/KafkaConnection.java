import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** Blocking connection that sends single requests, without the retries and caches of Kafka's clients. */
final class KafkaConnection implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private int correlationId;

    /** @param address HOST:PORT */
    KafkaConnection(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    ApiMessage send(ApiKeys key, short version, ApiMessage request) throws IOException {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(key.id)
                .setRequestApiVersion(version)
                .setCorrelationId(++correlationId)
                .setClientId("benchmark");
        short headerVersion = key.requestHeaderVersion(version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int size = header.size(cache, headerVersion) + request.size(cache, version);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
        header.write(new ByteBufferAccessor(frame), cache, headerVersion);
        request.write(new ByteBufferAccessor(frame), cache, version);
        socket.getOutputStream().write(frame.array());

        byte[] received = new byte[in.readInt()];
        in.readFully(received);
        ByteBufferAccessor buffer = new ByteBufferAccessor(ByteBuffer.wrap(received));
        new ResponseHeaderData(buffer, key.responseHeaderVersion(version));
        ApiMessage response = key.messageType.newResponse();
        response.read(buffer, version);
        return response;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
