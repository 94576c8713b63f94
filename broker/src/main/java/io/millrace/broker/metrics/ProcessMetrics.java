package io.millrace.broker.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** CPU, memory and file descriptors of the process, under the names that Prometheus uses for every Java program. */
final class ProcessMetrics implements MetricsSource {
    private static final String AREA = "area";
    private static final double MS_PER_SECOND = 1_000;

    @Override
    public void addTo(MetricsText text) {
        text.gauge("process_start_time_seconds", "Start time of the process since 1970.")
                .sample(seconds(ManagementFactory.getRuntimeMXBean().getStartTime()));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            text.counter("process_cpu_seconds_total", "CPU time of the process.")
                    .sample(seconds(TimeUnit.NANOSECONDS.toMillis(system.getProcessCpuTime())));
            text.gauge("process_open_fds", "Open file descriptors.").sample(system.getOpenFileDescriptorCount());
            text.gauge("process_max_fds", "Largest number of open file descriptors (ulimit -n).")
                    .sample(system.getMaxFileDescriptorCount());
        }
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        text.gauge("jvm_memory_used_bytes", "Memory that the JVM uses.")
                .sample(AREA, "heap", memory.getHeapMemoryUsage().getUsed())
                .sample(AREA, "nonheap", memory.getNonHeapMemoryUsage().getUsed());
        text.gauge("jvm_memory_max_bytes", "Largest size of the heap.")
                .sample(AREA, "heap", memory.getHeapMemoryUsage().getMax());
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        text.counter("jvm_gc_collection_seconds_total", "Time spent in garbage collection.")
                .sample(seconds(collectors.stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                        .sum()));
    }

    private static String seconds(long ms) {
        return Double.toString(ms / MS_PER_SECOND);
    }
}
