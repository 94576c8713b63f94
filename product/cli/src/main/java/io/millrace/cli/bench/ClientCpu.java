package io.millrace.cli.bench;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures the CPU that this command and its machine use from the creation of this object on. Used by one thread. */
final class ClientCpu {
    /**
     * @param cores used by this process
     * @param busiestThread as a share of one core
     * @param machine the busy share of all cores; negative if it is unknown
     */
    record Usage(double cores, int availableCores, double busiestThread, double machine) {}

    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final ThreadMXBean threadTimes = ManagementFactory.getThreadMXBean();
    private final long startNanos = System.nanoTime();
    private final long processStartNanos = system.getProcessCpuTime();
    private final Map<Thread, Long> threadStartNanos = new HashMap<>();
    private long busiestThreadNanos;

    ClientCpu(List<Thread> threads) {
        var _ = system.getCpuLoad(); // each call reports the time since the one before
        sample(threads);
    }

    /** The time of a thread cannot be read after its end. */
    void sample(List<Thread> threads) {
        for (Thread thread : threads) {
            long nanos = threadTimes.getThreadCpuTime(thread.threadId());
            busiestThreadNanos =
                    Math.max(busiestThreadNanos, nanos - threadStartNanos.computeIfAbsent(thread, _ -> nanos));
        }
    }

    Usage usage() {
        double machine = system.getCpuLoad();
        double nanos = (double) (System.nanoTime() - startNanos);
        return new Usage(
                (system.getProcessCpuTime() - processStartNanos) / nanos,
                system.getAvailableProcessors(),
                busiestThreadNanos / nanos,
                machine);
    }
}
