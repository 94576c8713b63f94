package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.FrameChannel;
import io.millrace.protocol.wire.WireConnection;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** A blocking connection on loopback that costs little CPU, because the load shares the machine. One thread may send while another receives. */
final class LoopbackChannel implements FrameChannel {
    static final String CLIENT_ID = "benchmark";

    private final SocketChannel socket;
    private ByteBuffer received = ByteBuffer.allocateDirect(1024).limit(0);

    private LoopbackChannel(int port) throws IOException {
        socket = SocketChannel.open(address(port));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    static WireConnection connect(int port) throws IOException {
        return new WireConnection(new LoopbackChannel(port), CLIENT_ID);
    }

    static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public void send(ByteBuffer frame) throws IOException {
        while (frame.hasRemaining()) {
            socket.write(frame);
        }
    }

    @Override
    public ByteBuffer receive() throws IOException {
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
        received = received.capacity() < bytes
                ? FrameChannel.receiveBuffer(bytes + bytes / 4).put(received)
                : received.compact();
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
