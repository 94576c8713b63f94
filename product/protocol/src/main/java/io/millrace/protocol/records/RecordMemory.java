package io.millrace.protocol.records;

import io.millrace.protocol.state.BudgetUsage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Limits the memory that whole batches, whole records and decompressors use together. A task reserves all that it needs at once, and waits
 * for it in the order of arrival. It must not reserve more while it holds a lease, which could deadlock. Small needs have a budget of their own,
 * so they never wait for large records. Requests of clients get here a few for each user at a time, which keeps the order fair. Safe for any thread that may block.
 */
public final class RecordMemory {
    /** The budget of this process: all its brokers share one heap. */
    public static final RecordMemory SHARED =
            new RecordMemory(Runtime.getRuntime().maxMemory());

    /** Covers a batch of the default size with the default buffers of any client's codec. */
    private static final long SMALL_BYTES_MAX = 12 << 20;

    private static final int KB = 1024;

    private final Budget small;
    private final Budget large;
    private final long heapBytesMax;
    private final LongAdder refusals = new LongAdder();

    /** @param heapBytes size of the heap. Large needs share a quarter of it. One that is larger runs alone, and may take half */
    public RecordMemory(long heapBytes) {
        this.small = new Budget(Math.max(SMALL_BYTES_MAX, heapBytes / 16));
        this.large = new Budget(heapBytes / 4);
        this.heapBytesMax = heapBytes / 2;
    }

    /**
     * Waits until the memory is free.
     *
     * @throws RecordTooLargeException if the heap is too small for it
     */
    public Lease reserve(BatchMemory need) {
        if (need.heapBytes() > heapBytesMax) {
            refusals.increment();
            throw new RecordTooLargeException("A record batch needs " + need.heapBytes()
                    + " bytes of memory, but one batch may take only " + heapBytesMax
                    + ", half of the heap. Raise the heap with MILLRACE_JAVA_OPTS=-Xmx<size>, or use smaller records.");
        }
        return (need.totalBytes() <= SMALL_BYTES_MAX ? small : large).take(need.totalBytes());
    }

    public BudgetUsage usage() {
        return small.usage().plus(large.usage()).plus(new BudgetUsage(0, 0, 0, refusals.sum()));
    }

    /** Number of tasks that wait for memory. */
    public int waitingTasks() {
        return small.free.getQueueLength() + large.free.getQueueLength();
    }

    private static final class Budget {
        private final int kilobytesMax;
        private final Semaphore free;
        private final LongAdder waits = new LongAdder();

        Budget(long bytesMax) {
            this.kilobytesMax = Math.clamp(bytesMax / KB, 1, Integer.MAX_VALUE);
            this.free = new Semaphore(kilobytesMax, true);
        }

        Lease take(long bytes) {
            int kilobytes = (int) Math.min(Math.ceilDiv(bytes, KB), kilobytesMax);
            if (kilobytes > 0) {
                if (free.hasQueuedThreads() || free.availablePermits() < kilobytes) {
                    waits.increment();
                }
                free.acquireUninterruptibly(kilobytes);
            }
            return new Lease(free, kilobytes);
        }

        BudgetUsage usage() {
            long usedKilobytes = (long) kilobytesMax - free.availablePermits();
            return new BudgetUsage(usedKilobytes * KB, (long) kilobytesMax * KB, waits.sum(), 0);
        }
    }

    /** Reserved memory. Any thread may close it, also more than once. */
    public static final class Lease implements AutoCloseable {
        private final Semaphore free;
        private final int kilobytes;
        private final AtomicBoolean closed = new AtomicBoolean();

        private Lease(Semaphore free, int kilobytes) {
            this.free = free;
            this.kilobytes = kilobytes;
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                free.release(kilobytes);
            }
        }
    }
}
