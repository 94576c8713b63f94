package io.millrace.http;

import java.util.concurrent.Semaphore;
import java.util.function.IntUnaryOperator;

/** The file descriptors, and the heap for streams and long polls, that several ports share. Safe for any thread. */
public final class ConnectionBudget {
    /** A waiting request with TLS takes about half of this. */
    private static final int HEAP_BYTES_PER_SLOT = 20 << 10;

    /** A connection keeps the URL and headers of its request, up to three times. */
    private static final int HEAD_BYTES_PER_SLOT = 3 << 10;

    private final Semaphore slots;
    private final IntUnaryOperator descriptors;

    /** @param descriptors adds to the number of descriptors that the ports use, and returns how many more waiting requests may take */
    public ConnectionBudget(long heapBytes, IntUnaryOperator descriptors) {
        this.slots = new Semaphore(Math.clamp(heapBytes / HEAP_BYTES_PER_SLOT, 0, Integer.MAX_VALUE));
        this.descriptors = descriptors;
    }

    /** The budget of a port without streams and long polls. */
    static ConnectionBudget none() {
        return new ConnectionBudget(0, _ -> 0);
    }

    void addDescriptors(int change) {
        var _ = descriptors.applyAsInt(change);
    }

    /** Returns the number of slots to release. */
    int acquire(int headBytes) throws HttpRefusalException {
        int count = 1 + headBytes / HEAD_BYTES_PER_SLOT;
        if (descriptors.applyAsInt(0) <= 0) {
            throw full("its limit of open files (ulimit -n)");
        }
        if (!slots.tryAcquire(count)) {
            throw full("its heap");
        }
        return count;
    }

    void release(int count) {
        slots.release(count);
    }

    private static HttpRefusalException full(String limit) {
        return new HttpRefusalException(
                503, "This broker has too many streams and long polls. Use another broker, or raise " + limit);
    }
}
