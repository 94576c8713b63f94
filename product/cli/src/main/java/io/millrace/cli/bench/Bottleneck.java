package io.millrace.cli.bench;

import java.util.Locale;
import org.HdrHistogram.Histogram;

/** The likely reason why a measured rate was not higher. */
enum Bottleneck {
    QUOTA("A quota was the limit, and may allow less than this burst. See 'millrace quota list'."),
    UNKNOWN("The run was too short to tell whether the client was the limit."),
    CLIENT_CPU("The client's CPU was the limit. Raise --batch-size, or use more machines."),
    CLIENT_THREAD("One thread of the client was the limit. Raise --connections and --partitions."),
    MACHINE_CPU("This machine's CPU was full. A client on a machine of its own may measure more."),
    ROUND_TRIPS("The client's round trips were the limit. Raise --connections and --partitions."),
    CLUSTER("The client was not the limit: it waited for the brokers or the network.");

    private static final double BUSY = 0.85;

    /** If the usual request takes little longer than the fastest, requests do not wait for each other anywhere. */
    private static final double QUEUEING_MIN = 1.25;

    private final String sentence;

    Bottleneck(String sentence) {
        this.sentence = sentence;
    }

    static Bottleneck of(ClientCpu.Usage cpu, Histogram latencies, double seconds, boolean throttled) {
        if (throttled) {
            return QUOTA;
        }
        if (seconds < 1) {
            return UNKNOWN;
        }
        if (cpu.cores() >= BUSY * cpu.availableCores()) {
            return CLIENT_CPU;
        }
        if (cpu.busiestThread() >= BUSY) {
            return CLIENT_THREAD;
        }
        if (cpu.machine() >= BUSY) {
            return MACHINE_CPU;
        }
        return latencies.getValueAtPercentile(50) < QUEUEING_MIN * latencies.getMinValue() ? ROUND_TRIPS : CLUSTER;
    }

    String sentence() {
        return sentence;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
