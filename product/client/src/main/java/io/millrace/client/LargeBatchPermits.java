package io.millrace.client;

import java.util.concurrent.Semaphore;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Limits how many tasks hold large batches at a time. A task takes a permit before its first large read and keeps it until
 * it ends. It never needs a second one, so tasks cannot deadlock. The permits are static because the heap is shared.
 */
public final class LargeBatchPermits {
    /** The size of a usual read. Only a single larger batch exceeds it. */
    public static final int READ_BYTES = 4 << 20;

    private static final int SMALL_BYTES_MAX = READ_BYTES + (64 << 10);

    /** A task holds up to three copies of a batch, and brokers accept 100 MB by default. */
    private static final long HEAP_BYTES_PER_PERMIT = 512L << 20;

    private static final Semaphore PERMITS =
            new Semaphore(Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_PERMIT, 1, 64), true);
    private static final ScopedValue<LargeBatchPermits> TASK = ScopedValue.newInstance();

    private boolean hasPermit;

    private LargeBatchPermits() {}

    /** Runs a task on this thread. Reads outside of a task are not limited. */
    public static void run(Runnable task) {
        var memory = new LargeBatchPermits();
        try {
            ScopedValue.where(TASK, memory).run(task);
        } finally {
            if (memory.hasPermit) {
                PERMITS.release();
            }
        }
    }

    /** Returns false if the task has to wait with {@link #reserve} before it allocates so many bytes. */
    public static boolean tryReserve(int bytes) {
        if (needsPermit(bytes)) {
            TASK.get().hasPermit = !PERMITS.hasQueuedThreads() && PERMITS.tryAcquire();
        }
        return !needsPermit(bytes);
    }

    /** Waits until the task may allocate so many bytes. */
    public static void reserve(int bytes) {
        if (needsPermit(bytes)) {
            try {
                PERMITS.acquire();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
            TASK.get().hasPermit = true;
        }
    }

    private static boolean needsPermit(int bytes) {
        return bytes > SMALL_BYTES_MAX && TASK.isBound() && !TASK.get().hasPermit;
    }
}
