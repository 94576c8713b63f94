package io.millrace.migration.live;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/** Stands before a broker and changes the records of its fetch responses, as other implementations of the protocol would. */
final class FetchProxy implements AutoCloseable {
    /** Correlation id and no tagged fields. */
    private static final int RESPONSE_HEADER_BYTES = 5;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private volatile UnaryOperator<MemoryRecords> change = records -> records;

    private volatile int brokerPort;

    FetchProxy() throws IOException {}

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void changeRecords(UnaryOperator<MemoryRecords> next) {
        change = next;
    }

    void forwardTo(String broker) {
        switchTo(broker);
        Thread.ofVirtual().start(this::serve);
    }

    /** Closes each connection to another broker at its next request. */
    void switchTo(String broker) {
        brokerPort = Utils.getPort(broker);
    }

    private void serve() {
        try (Socket client = listener.accept();
                Socket broker = acceptNextAndConnect()) {
            while (true) {
                ByteBuffer request = ByteBuffer.wrap(read(client));
                if (broker.getPort() != brokerPort) {
                    return;
                }
                write(broker, request.array());
                byte[] response = read(broker);
                write(
                        client,
                        request.getShort(0) == ApiKeys.FETCH.id ? changed(response, request.getShort(2)) : response);
            }
        } catch (IOException closed) {
            // The client has left, or the proxy is closed.
        }
    }

    private Socket acceptNextAndConnect() throws IOException {
        Thread.ofVirtual().start(this::serve);
        return new Socket(InetAddress.getLoopbackAddress(), brokerPort);
    }

    private byte[] changed(byte[] response, short version) {
        var data = new FetchResponseData(
                new ByteBufferAccessor(ByteBuffer.wrap(response).position(RESPONSE_HEADER_BYTES)), version);
        data.responses()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> partition.setRecords(change.apply((MemoryRecords) partition.records()))));
        ByteBuffer body = MessageUtil.toByteBufferAccessor(data, version).buffer();
        return ByteBuffer.allocate(RESPONSE_HEADER_BYTES + body.remaining())
                .put(response, 0, RESPONSE_HEADER_BYTES)
                .put(body)
                .array();
    }

    private static byte[] read(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }

    private static void write(Socket socket, byte[] frame) throws IOException {
        socket.setTcpNoDelay(true);
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(frame.length);
        out.write(frame);
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
