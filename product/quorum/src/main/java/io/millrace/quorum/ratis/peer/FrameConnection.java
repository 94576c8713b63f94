package io.millrace.quorum.ratis.peer;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a connection. One thread reads and another one writes, so {@link #send} never blocks. If too many frames are queued, the
 * connection is closed. Thread-safe.
 */
final class FrameConnection {
    private static final Logger LOG = LoggerFactory.getLogger(FrameConnection.class);
    private static final int MAX_QUEUED_FRAMES = 4096;
    static final long MAX_QUEUED_BYTES = 64 << 20;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Frame END = new Frame(Frame.FAILURE, -1, new byte[0]);

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final BlockingQueue<Frame> outgoing = new LinkedBlockingQueue<>(MAX_QUEUED_FRAMES);
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Handles the frames of a connection, in order, on its reading thread. */
    interface Receiver {
        void received(Frame frame);

        /** Called once, after the last frame. */
        void closed(IOException cause);
    }

    FrameConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
    }

    /** For the handshake only, before {@link #start}. */
    DataInputStream in() {
        return in;
    }

    /** For the handshake only, before {@link #start}. */
    DataOutputStream out() {
        return out;
    }

    void start(String name, Receiver receiver) {
        Thread.ofPlatform().daemon().name(name + "-write").start(this::write);
        Thread.ofPlatform().daemon().name(name + "-read").start(() -> read(receiver));
    }

    /** Returns false if the frame will not be sent, because the connection is closed or has too many queued frames. */
    boolean send(Frame frame) {
        if (closed.get()) {
            return false;
        }
        long queued = queuedBytes.addAndGet(frame.body().length);
        if (queued > MAX_QUEUED_BYTES || !outgoing.offer(frame)) {
            close();
            return false;
        }
        return true;
    }

    void close() {
        if (closed.compareAndSet(false, true)) {
            outgoing.clear();
            var _ = outgoing.offer(END);
            try {
                socket.close();
            } catch (IOException e) {
                LOG.debug("Cannot close {}", socket, e);
            }
        }
    }

    private void read(Receiver receiver) {
        IOException cause;
        try {
            while (true) {
                receiver.received(Frame.read(in));
            }
        } catch (IOException e) {
            cause = e;
        } catch (RuntimeException e) {
            LOG.warn("Closing {}: a frame cannot be handled", socket, e);
            cause = new IOException(e);
        }
        close();
        receiver.closed(cause);
    }

    private void write() {
        try {
            for (Frame frame = outgoing.take(); frame != END; frame = outgoing.take()) {
                queuedBytes.addAndGet(-frame.body().length);
                out.write(frame.toBytes());
                if (outgoing.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException e) {
            LOG.debug("Cannot write to {}", socket, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        close();
    }
}
