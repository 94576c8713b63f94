package io.millrace.quorum.ratis.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accepting end of a connection, without threads of its own. A thread of a pool handles the frames that have arrived, in order. If too many
 * bytes wait to be written, the connection is closed. Thread-safe.
 */
final class PooledConnection {
    private static final Logger LOG = LoggerFactory.getLogger(PooledConnection.class);

    private final SignallingSocket socket;
    private final Executor pool;
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Signals that have not been handled. The thread that raises it from 0 starts the only reader, which owns the fields below. */
    private final AtomicInteger signals = new AtomicInteger();

    private final ByteArrayOutputStream incomplete = new ByteArrayOutputStream();
    private int neededBytes = Integer.BYTES;

    PooledConnection(SignallingSocket socket, Executor pool) {
        this.socket = socket;
        this.pool = pool;
    }

    void start(FrameConnection.Receiver receiver) {
        Runnable signal = () -> {
            if (signals.getAndIncrement() == 0) {
                pool.execute(() -> read(receiver));
            }
        };
        socket.onReceived(signal);
        signal.run();
    }

    /** After a failure the signals stay above 0, so no reader starts again. */
    private void read(FrameConnection.Receiver receiver) {
        IOException cause;
        try {
            for (int handled = signals.get(); handled > 0; handled = signals.addAndGet(-handled)) {
                for (byte[] bytes = socket.poll(); bytes.length > 0; bytes = socket.poll()) {
                    receive(bytes, receiver);
                }
            }
            return;
        } catch (IOException e) {
            cause = e;
        } catch (RuntimeException e) {
            LOG.warn("Closing {}: a frame cannot be handled", socket, e);
            cause = new IOException(e);
        }
        socket.close();
        receiver.closed(cause);
    }

    private void receive(byte[] bytes, FrameConnection.Receiver receiver) throws IOException {
        int position = 0;
        while (position < bytes.length) {
            int count = Math.min(bytes.length - position, neededBytes - incomplete.size());
            incomplete.write(bytes, position, count);
            position += count;
            if (incomplete.size() == neededBytes) {
                completed(incomplete.toByteArray(), receiver);
            }
        }
    }

    /** @param bytes the length of a frame, or the whole frame */
    private void completed(byte[] bytes, FrameConnection.Receiver receiver) throws IOException {
        if (bytes.length == Integer.BYTES) {
            neededBytes += Frame.checkLength(ByteBuffer.wrap(bytes).getInt());
        } else {
            incomplete.reset();
            neededBytes = Integer.BYTES;
            receiver.received(Frame.read(new DataInputStream(new ByteArrayInputStream(bytes))));
        }
    }

    void send(Frame frame) {
        byte[] bytes = frame.toBytes();
        if (queuedBytes.addAndGet(bytes.length) > FrameConnection.MAX_QUEUED_BYTES) {
            socket.close();
        } else {
            socket.send(bytes, () -> queuedBytes.addAndGet(-bytes.length));
        }
    }
}
