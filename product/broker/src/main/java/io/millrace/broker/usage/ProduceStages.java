package io.millrace.broker.usage;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** Adds up where produce requests spend their time. Safe for any thread. */
public final class ProduceStages {
    private final LongAdder queueNanos = new LongAdder();
    private final LongAdder diskNanos = new LongAdder();
    private final LongAdder replicationNanos = new LongAdder();

    /** @param replicated whether the request waited for followers. The local flush runs during that wait */
    public void add(long untilWrittenNanos, long afterWrittenNanos, boolean replicated) {
        queueNanos.add(untilWrittenNanos);
        (replicated ? replicationNanos : diskNanos).add(afterWrittenNanos);
    }

    public Map<String, Long> nanosByStage() {
        return new TreeMap<>(
                Map.of("queue", queueNanos.sum(), "disk", diskNanos.sum(), "replication", replicationNanos.sum()));
    }
}
