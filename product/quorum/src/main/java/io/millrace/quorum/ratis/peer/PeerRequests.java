package io.millrace.quorum.ratis.peer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Matches requests and responses on one connection. A request that times out closes the connection. Thread-safe. */
final class PeerRequests implements FrameConnection.Receiver {
    private final PeerSettings settings;
    private final String peer;
    private final FrameConnection frames;
    private final Runnable onDisconnect;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Long, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();
    private volatile boolean closed;

    PeerRequests(PeerSettings settings, String peer, FrameConnection frames, Runnable onDisconnect) {
        this.onDisconnect = onDisconnect;
        this.settings = settings;
        this.peer = peer;
        this.frames = frames;
    }

    boolean isClosed() {
        return closed;
    }

    CompletableFuture<byte[]> call(byte kind, byte[] body, Duration timeout) {
        long id = lastId.incrementAndGet();
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        pending.put(id, response);
        var _ = response.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((body_, failure) -> completed(id, failure));
        if (closed || !frames.send(new Frame(kind, id, body))) {
            fail(id, new IOException("The connection to peer " + peer + " is closed"));
        }
        return response;
    }

    private void completed(long id, @Nullable Throwable failure) {
        pending.remove(id);
        if (failure instanceof TimeoutException) {
            frames.close();
        }
    }

    void close() {
        closed = true;
        frames.close();
    }

    @Override
    public void received(Frame frame) {
        if (!settings.filter().passes(peer, settings.self())) {
            return;
        }
        if (frame.kind() == Frame.FAILURE) {
            fail(frame.id(), new IOException(new String(frame.body(), StandardCharsets.UTF_8)));
            return;
        }
        CompletableFuture<byte[]> response = pending.remove(frame.id());
        if (response != null) {
            response.complete(frame.body());
        }
    }

    @Override
    public void closed(IOException cause) {
        closed = true;
        pending.keySet()
                .forEach(id -> fail(id, new IOException("The connection to peer " + peer + " was lost", cause)));
        onDisconnect.run();
    }

    private void fail(long id, IOException failure) {
        CompletableFuture<byte[]> response = pending.remove(id);
        if (response != null) {
            response.completeExceptionally(failure);
        }
    }
}
