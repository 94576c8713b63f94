package io.millrace.network.frame;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that all requests, or all large responses, use together. A request is admitted while any of the
 * budget is left, so one that is larger than the whole budget is admitted, too. Each event loop can exceed the limit by
 * one request. Safe for any thread.
 */
public final class MemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();
    private final Queue<Runnable> waiters = new ConcurrentLinkedQueue<>();

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public boolean hasRoom() {
        return used.get() < bytesMax;
    }

    /** Whether a connection waits for memory. */
    public boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    public void take(long bytes) {
        used.addAndGet(bytes);
    }

    /** Takes the bytes if there is room. Unlike with {@link #take}, only one caller can exceed the limit. */
    boolean tryTake(long bytes) {
        return tryTakeBelow(bytesMax, bytes);
    }

    /** Takes the bytes if half of the budget is free afterwards. */
    boolean tryTakeIfHalfFree(long bytes) {
        return tryTakeBelow(bytesMax / 2 - bytes + 1, bytes);
    }

    private boolean tryTakeBelow(long limit, long bytes) {
        for (long before = used.get(); before < limit; before = used.get()) {
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
        return false;
    }

    public void giveBack(long bytes) {
        if (used.addAndGet(-bytes) < bytesMax) {
            notifyWaiters();
        }
    }

    public long used() {
        return used.get();
    }

    /** Calls back once when there is room: immediately, if there is room now. */
    public void await(Runnable onRoom) {
        waiters.add(onRoom);
        if (hasRoom()) {
            notifyWaiters();
        }
    }

    private void notifyWaiters() {
        // A waiter that finds no room when it runs waits again.
        for (Runnable onRoom = waiters.poll(); onRoom != null; onRoom = waiters.poll()) {
            onRoom.run();
        }
    }
}
