package io.millrace.benchmarks.events;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/** The CPU counters of the whole machine. Time that waits for the disk counts as idle. */
record CpuTicks(long idle, long total) {
    static CpuTicks read() throws IOException {
        // "cpu", then user, nice, system, idle, iowait, irq, softirq and steal
        long[] ticks = Stream.of(
                        Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1))
                .skip(1)
                .limit(8)
                .mapToLong(Long::parseLong)
                .toArray();
        return new CpuTicks(ticks[3] + ticks[4], Arrays.stream(ticks).sum());
    }

    double idlePercentSince(CpuTicks earlier) {
        return 100.0 * (idle - earlier.idle) / (total - earlier.total);
    }
}
