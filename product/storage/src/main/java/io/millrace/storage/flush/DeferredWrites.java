package io.millrace.storage.flush;

import java.util.ArrayList;
import java.util.List;

/**
 * Small appends that the flusher writes itself, right before its next round (decision 0008). They would wait for that round anyway, and so they
 * wake one thread less. Safe for any thread.
 */
public final class DeferredWrites {
    /** The disk is idle while the flusher writes. So the appender writes what exceeds this, during the round before. */
    static final int ROUND_BYTES_MAX = 512 << 10;

    static final int ROUND_WRITES_MAX = 64;

    private final Runnable wakeFlusher;

    /** Held by the flusher while it writes. */
    private final Object writing = new Object();

    /** Held while writes are passed on, so that the appender does not end before it has them. */
    private final Object passing = new Object();

    private final List<Write> waiting = new ArrayList<>();
    private int waitingBytes;
    private boolean closed;

    /** The write of a queued append. One of the two methods is called, once. */
    public interface Write {
        /** Writes on the calling thread. */
        void run();

        /** Never blocks. */
        void passToAppender();
    }

    DeferredWrites(Runnable wakeFlusher) {
        this.wakeFlusher = wakeFlusher;
    }

    /** Keeps a write for the next round, or passes it on. Never waits for the disk. */
    public void add(Write write, int bytes) {
        if (bytes <= Journal.MAX_APPEND_BYTES && tryToAdd(write, bytes)) {
            wakeFlusher.run();
        } else {
            write.passToAppender();
        }
    }

    private synchronized boolean tryToAdd(Write write, int bytes) {
        if (closed || waiting.size() == ROUND_WRITES_MAX || waitingBytes + bytes > ROUND_BYTES_MAX) {
            return false;
        }
        waiting.add(write);
        waitingBytes += bytes;
        return true;
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty();
    }

    private synchronized List<Write> takeAll() {
        List<Write> taken = new ArrayList<>(waiting);
        waiting.clear();
        waitingBytes = 0;
        return taken;
    }

    /** Called by the flusher. Returns whether there was a write. */
    boolean runAll() {
        synchronized (writing) {
            List<Write> writes = takeAll();
            int next = 0;
            try {
                while (next < writes.size()) {
                    writes.get(next++).run();
                }
            } finally {
                // left after an error, which ends the flusher
                writes.subList(next, writes.size()).forEach(Write::passToAppender);
            }
            return next > 0;
        }
    }

    /** Called periodically, because an append times out only once it is written, and a flush may hang. */
    public void passAllToAppender() {
        synchronized (passing) {
            takeAll().forEach(Write::passToAppender);
        }
    }

    /** Passes the waiting writes and all later ones to the appender, and waits for those that the flusher has begun. */
    public void close() {
        synchronized (this) {
            closed = true;
        }
        synchronized (writing) {
            passAllToAppender();
        }
    }
}
