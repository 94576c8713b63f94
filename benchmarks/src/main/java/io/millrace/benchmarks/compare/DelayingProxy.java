package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes connections on to a port on loopback, delays each request, and counts those of HTTP. Safe for any thread. */
final class DelayingProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelayingProxy.class);
    private static final int BUFFER_BYTES = 1 << 20;
    private static final Set<String> METHODS = Set.of("GET ", "PUT ", "POST", "HEAD", "DELE");

    private final ServerSocketChannel listener;
    private final int serverPort;
    private final Runnable delay;
    private final Thread acceptor;
    private final LongAdder requests = new LongAdder();

    /** @param delay returns when a request may go on */
    DelayingProxy(int port, int serverPort, Runnable delay) throws IOException {
        this.listener = ServerSocketChannel.open().bind(LoopbackChannel.address(port), 1_000);
        this.serverPort = serverPort;
        this.delay = delay;
        this.acceptor = Thread.ofPlatform().daemon().start(this::accept);
    }

    /** Returns the number of requests since the last call. */
    long takeRequests() {
        return requests.sumThenReset();
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel client = listener.accept();
                SocketChannel server = SocketChannel.open(LoopbackChannel.address(serverPort));
                var answered = new AtomicBoolean(true);
                Thread.ofPlatform().daemon().start(() -> copy(client, server, bytes -> sent(bytes, answered)));
                Thread.ofPlatform().daemon().start(() -> copy(server, client, _ -> answered.set(true)));
            }
        } catch (IOException e) {
            if (listener.isOpen()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** The first bytes after a response begin a request, or the body that follows "100 Continue". Both cost a round trip. */
    private void sent(ByteBuffer bytes, AtomicBoolean answered) {
        if (answered.getAndSet(false)) {
            String start = StandardCharsets.US_ASCII
                    .decode(bytes.slice(0, Math.min(4, bytes.limit())))
                    .toString();
            if (METHODS.contains(start)) {
                requests.increment();
            }
            delay.run();
        }
    }

    private static void copy(SocketChannel from, SocketChannel to, Consumer<ByteBuffer> beforeWrite) {
        try (from;
                to;
                var arena = Arena.ofConfined()) {
            to.setOption(StandardSocketOptions.TCP_NODELAY, true);
            ByteBuffer buffer = arena.allocate(BUFFER_BYTES).asByteBuffer();
            while (from.read(buffer.clear()) >= 0) {
                beforeWrite.accept(buffer.flip());
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
            }
        } catch (IOException e) {
            LOG.debug("One side has closed the connection, which the other side notices", e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        try {
            acceptor.join(); // the port is free only when that thread has stopped waiting for a connection
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
