package io.millrace.rest.produce;

import io.millrace.rest.RestException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The heap for bodies and their records until they are answered. A large body waits in its socket while a quarter is in use. The rest is for
 * what bodies grow to, which never waits. Safe for any thread.
 */
final class BodyMemory {
    private static final int WAIT_SECONDS_MAX = 20;

    /** Saves most records from taking the lock. */
    private static final int STEP_BYTES = 4 << 10;

    private final long limitBytes;

    /** In order of arrival. Guarded by this object, as the field below. */
    private final SequencedMap<Share, CompletableFuture<Share>> waiting = new LinkedHashMap<>();

    private long usedBytes;

    BodyMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    Share empty() {
        return new Share(0);
    }

    /** Completes on any thread. */
    CompletableFuture<Share> reserve(long bytes, ScheduledExecutorService timer) {
        var share = new Share(bytes);
        var admitted = new CompletableFuture<Share>();
        synchronized (this) {
            waiting.put(share, admitted);
        }
        giveBack(0);
        if (!admitted.isDone()) {
            var timeout = timer.schedule(() -> expire(share), WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            var _ = admitted.thenRun(() -> timeout.cancel(false));
        }
        return admitted;
    }

    private void expire(Share share) {
        CompletableFuture<Share> refused;
        synchronized (this) {
            refused = waiting.remove(share);
        }
        if (refused != null) {
            refused.completeExceptionally(busy());
        }
    }

    private void giveBack(long bytes) {
        List<Map.Entry<Share, CompletableFuture<Share>>> admitted = new ArrayList<>();
        synchronized (this) {
            usedBytes -= bytes;
            while (!waiting.isEmpty() && usedBytes < limitBytes / 4) {
                admitted.add(waiting.pollFirstEntry());
                usedBytes += admitted.getLast().getKey().heldBytes;
            }
        }
        admitted.forEach(each -> each.getValue().complete(each.getKey()));
    }

    private synchronized void take(long bytes) {
        if (usedBytes + bytes > limitBytes) {
            throw busy();
        }
        usedBytes += bytes;
    }

    private static RestException busy() {
        return new RestException(
                503,
                "The broker has too many records in progress, and has stored none of these. Try again in a moment");
    }

    /** The memory of one request. For one thread at a time. */
    final class Share {
        private long heldBytes;
        private long neededBytes;

        private Share(long heldBytes) {
            this.heldBytes = heldBytes;
        }

        /** @throws RestException with 413 if the request can never fit, and with 503 if it does not fit now */
        void use(long bytes) {
            neededBytes += bytes;
            if (neededBytes > heldBytes) {
                long next = neededBytes + STEP_BYTES;
                if (next > limitBytes) {
                    throw new RestException(
                            413,
                            "The records of this request need more than " + limitBytes
                                    + " bytes of memory. Send fewer at a time, or raise the heap of the broker");
                }
                take(next - heldBytes);
                heldBytes = next;
            }
        }

        /** Whether the request could use so many more bytes if it were the only one. */
        boolean couldUse(long bytes) {
            return neededBytes + bytes + STEP_BYTES <= limitBytes;
        }

        void release() {
            giveBack(heldBytes);
        }
    }
}
