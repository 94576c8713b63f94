package io.millrace.network.frame;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Delays the writes of produce requests that have arrived together on one connection until the last of them is queued. Their batches for
 * the same partition then take one system call. Owned by the connection's event loop, except for {@link #execute}.
 */
public final class GroupedWrites implements Executor {
    /** More would leave the processor's cache before it is written, and save nothing. */
    private static final int BYTES_MAX = 128 << 10;

    private final EventLoop eventLoop;
    private final ArrayDeque<Runnable> writes = new ArrayDeque<>(0);
    /** Size of the requests in the present group; 0 without one. */
    private int bytes;

    public GroupedWrites(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Adds a produce request to the group, before it is handled. */
    public void add(int requestBytes) {
        if (requestBytes > BYTES_MAX - bytes) {
            finish();
        }
        if (requestBytes <= BYTES_MAX) {
            bytes += requestBytes;
        }
    }

    /** Runs a write now, unless it comes from a request of the present group. Safe for any thread. */
    @Override
    public void execute(Runnable write) {
        if (eventLoop.inEventLoop() && bytes > 0) {
            writes.add(write);
        } else {
            write.run();
        }
    }

    /** Runs the delayed writes. */
    public void finish() {
        bytes = 0;
        for (Runnable write = writes.poll(); write != null; write = writes.poll()) {
            write.run();
        }
    }
}
