package io.millrace.cli.bench;

import io.millrace.protocol.wire.FrameChannel;
import io.millrace.protocol.wire.WireConnection;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/** A connection to one broker on Kafka's selector, which provides TLS and SASL. Each wait has a time limit. Used by one thread. */
final class SelectorChannel implements FrameChannel {
    private static final int RESPONSE_BYTES_MAX = 128 << 20;

    /** The selector may sleep for a whole poll although a connection has closed, or TLS holds responses during a new login. */
    private static final int POLL_MS = 20;

    private final Node broker;
    private final int timeoutMs;
    private final QuotaDelay delay;
    private final Metrics metrics = new Metrics();
    private final ReusedBuffer memory = new ReusedBuffer();
    private final Selector selector;
    private final Queue<ByteBuffer> received = new ArrayDeque<>();
    private @Nullable ByteBuffer returned;

    private SelectorChannel(AdminClientConfig config, Node broker, QuotaDelay delay) {
        var log = new LogContext();
        this.broker = broker;
        this.delay = delay;
        this.timeoutMs = config.getInt(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG);

        this.selector = new Selector(
                RESPONSE_BYTES_MAX,
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                Time.SYSTEM,
                "bench",
                Map.of(),
                false,
                false,
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                memory,
                log);
    }

    /** Returns after the login. */
    static WireConnection connect(AdminClientConfig config, Node broker, QuotaDelay delay) throws IOException {
        IOException failure = new UnknownHostException(broker.host());
        for (InetAddress address : InetAddress.getAllByName(broker.host())) {
            try {
                return connect(config, broker, delay, address);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private static WireConnection connect(AdminClientConfig config, Node broker, QuotaDelay delay, InetAddress address)
            throws IOException {
        var channel = new SelectorChannel(config, broker, delay);
        try {
            channel.selector.connect(
                    broker.idString(),
                    new InetSocketAddress(address, broker.port()),
                    config.getInt(CommonClientConfigs.SEND_BUFFER_CONFIG),
                    config.getInt(CommonClientConfigs.RECEIVE_BUFFER_CONFIG));
            channel.pollUntil(() -> channel.selector.isChannelReady(broker.idString()));
            return new WireConnection(channel, config.getString(CommonClientConfigs.CLIENT_ID_CONFIG));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void send(ByteBuffer frame) throws IOException {
        selector.clearCompletedSends();
        selector.send(new NetworkSend(broker.idString(), new ByteBufferSend(frame)));
        pollUntil(() -> !selector.completedSends().isEmpty());
    }

    @Override
    public ByteBuffer receive() throws IOException {
        if (returned != null) {
            memory.release(returned);
        }
        pollUntil(() -> !received.isEmpty());
        returned = received.remove();
        return returned;
    }

    private void pollUntil(BooleanSupplier condition) throws IOException {
        for (var timer = Time.SYSTEM.timer(timeoutMs); !condition.getAsBoolean(); timer.update()) {
            if (delay.remainingNanos(System.nanoTime()) > 0) {
                timer.reset(timeoutMs); // the broker reads nothing from a throttled connection
            }
            if (timer.isExpired()) {
                throw new SocketTimeoutException("no response within " + timeoutMs + " ms");
            }
            selector.poll(POLL_MS);
            for (NetworkReceive each : selector.completedReceives()) {
                // A send may be blocked by the throttle that this response announces, so this cannot wait for its
                // decoding.
                delay.received(each.payload(), System.nanoTime());
                received.add(each.payload());
            }
            ChannelState closed = selector.disconnected().get(broker.idString());
            if (closed != null && closed.exception() != null) {
                throw closed.exception();
            }
            if (closed != null) {
                throw new EOFException("the connection was refused or closed");
            }
        }
    }

    @Override
    public void close() {
        selector.close();
        metrics.close();
    }

    /** Lends one direct buffer, which saves clearing and copying each response. While it is lent, further responses go to the heap. */
    private static final class ReusedBuffer implements MemoryPool {
        private ByteBuffer buffer = FrameChannel.receiveBuffer(0);
        private boolean lent;

        @Override
        public ByteBuffer tryAllocate(int bytes) {
            if (lent) {
                return ByteBuffer.allocate(bytes);
            }
            if (buffer.capacity() < bytes) {
                buffer = FrameChannel.receiveBuffer(bytes + bytes / 4);
            }
            lent = true;
            return buffer.slice(0, bytes);
        }

        @Override
        public void release(ByteBuffer released) {
            lent &= !released.isDirect();
        }

        @Override
        public long size() {
            return Long.MAX_VALUE;
        }

        @Override
        public long availableMemory() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isOutOfMemory() {
            return false;
        }
    }
}
