package io.millrace.quorum.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PooledConnectionTest {
    private final FakeSocket socket = new FakeSocket();
    private final PooledConnection connection = new PooledConnection(socket, Runnable::run);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void start() {
        connection.start(new FrameConnection.Receiver() {
            @Override
            public void received(Frame frame) {
                events.add(frame.id() + ":" + frame.body().length);
            }

            @Override
            public void closed(IOException cause) {
                events.add(String.valueOf(cause.getMessage()));
            }
        });
    }

    @Test
    void assemblesFramesThatAreSplitAnywhere() {
        byte[] first = new Frame((byte) 1, 1, new byte[5]).toBytes();
        byte[] second = new Frame((byte) 1, 2, new byte[0]).toBytes();
        byte[] both = ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
        for (int split = 1; split < both.length; split++) {
            events.clear();

            socket.receive(Arrays.copyOf(both, split));
            socket.receive(Arrays.copyOfRange(both, split, both.length));

            assertThat(events).containsExactly("1:5", "2:0");
        }
    }

    @Test
    void closesOnceAfterAnInvalidLength() {
        socket.receive(new byte[4]);
        socket.receive(new byte[4]);

        assertThat(events).containsExactly("Invalid frame length: 0");
        assertThat(socket.closed).isTrue();
    }

    @Test
    void closesIfThePeerDoesNotRead() {
        Frame large = new Frame(Frame.RESPONSE, 1, new byte[1 << 20]);
        for (long queued = 0; queued < FrameConnection.MAX_QUEUED_BYTES; queued += large.body().length) {
            assertThat(socket.closed).isFalse();
            connection.send(large);
        }

        assertThat(socket.closed).isTrue();
    }

    private static final class FakeSocket implements SignallingSocket {
        private byte[] received = {};
        private Runnable signal = () -> {};
        private boolean closed;

        void receive(byte[] bytes) {
            received = bytes;
            signal.run();
        }

        @Override
        public void onReceived(Runnable task) {
            signal = task;
        }

        @Override
        public byte[] poll() {
            byte[] next = received;
            received = new byte[0];
            return next;
        }

        @Override
        public void send(byte[] bytes, Runnable done) {}

        @Override
        public void close() {
            closed = true;
        }
    }
}
