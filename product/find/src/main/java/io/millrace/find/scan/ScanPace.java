package io.millrace.find.scan;

import io.millrace.broker.quota.ClientLimits;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.security.acl.ClientAccess;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Ends a step after its time or at the user's quota, and lets it rest while producers write. For the thread of the step. */
final class ScanPace {
    /** Includes the time in the queue, so that the steps of many searches all end soon. */
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int WORK_PER_REST = 3;

    private final ScanSources sources;
    private final ClientLimits limits;
    private final long deadlineNanos = System.nanoTime() + STEP_NANOS;
    private long readStartNanos;
    private long cpuNanos;
    private long writtenBytes;
    private long waitNanos;
    private boolean hasWorked;

    ScanPace(ScanSources sources, ClientAccess user) {
        this.sources = sources;
        this.limits = sources.quotas().limits(user.principal().getName(), user.clientId());
    }

    /** To be called on the thread of the step. */
    void start() {
        readStartNanos = System.nanoTime();
        cpuNanos = threadCpuNanos();
        writtenBytes = sources.writtenBytes().getAsLong();
        charge(0);
    }

    /** Each step within the quota reads at least once, so that a search gets on however busy the broker is. */
    boolean mayRead() {
        return waitNanos == 0 && !(hasWorked && isLate());
    }

    private boolean isLate() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    /** Whether one read has taken the time of a whole step. Its records can be a thousand times as large as its batches. */
    boolean isOverdue() {
        return System.nanoTime() - readStartNanos > STEP_NANOS;
    }

    int readBytesMax() {
        return sources.quotas().fetchBytesMax(limits.fetch());
    }

    /** Counts the bytes like those of a fetch, whether they match or not, and the time since the last call. */
    void worked(int bytes) {
        hasWorked = true;
        charge(bytes);
        long written = sources.writtenBytes().getAsLong();
        if (written != writtenBytes) {
            LockSupport.parkNanos(Math.min((System.nanoTime() - readStartNanos) / WORK_PER_REST, REST_NANOS_MAX));
        }
        writtenBytes = written;
        readStartNanos = System.nanoTime();
    }

    private void charge(int bytes) {
        ClientQuotas quotas = sources.quotas();
        long now = threadCpuNanos();
        waitNanos = Math.max(quotas.use(limits.fetch(), bytes), quotas.chargeTime(limits, now - cpuNanos));
        cpuNanos = now;
    }

    private long threadCpuNanos() {
        return limits.request() == null
                ? 0
                : ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** The time until the quota allows more. */
    long waitMs() {
        return Math.ceilDiv(waitNanos, TimeUnit.MILLISECONDS.toNanos(1));
    }
}
