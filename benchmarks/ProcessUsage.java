import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the resource usage of a process from /proc. */
final class ProcessUsage {
    private static final double TICKS_PER_SECOND = 100;

    private ProcessUsage() {}

    /** User and system time of the process so far. */
    static double cpuSeconds(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    /**
     * Adds memory, threads and open files to a result. With seconds, also the CPU that the process uses during this
     * time.
     */
    static BenchmarkResult addTo(BenchmarkResult result, long pid, int seconds) throws Exception {
        if (seconds > 0) {
            double before = cpuSeconds(pid);
            Thread.sleep(seconds * 1000L);
            result.put("idle_cpu_s_per_min", (cpuSeconds(pid) - before) * 60 / seconds);
        }
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
            switch (line.substring(0, line.indexOf(':'))) {
                case "VmRSS" -> result.put("rss_mb", number(line) / 1024);
                case "VmHWM" -> result.put("rss_peak_mb", number(line) / 1024);
                case "Threads" -> result.put("threads", number(line));
                default -> {}
            }
        }
        String[] files = new File("/proc/" + pid + "/fd").list();
        return result.put("fds", files == null ? -1 : files.length);
    }

    private static long number(String line) {
        return Long.parseLong(line.replaceAll("\\D", ""));
    }
}
