package io.millrace.storage.store;

import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.retention.RetentionSweep;
import java.util.List;

/**
 * Does the periodic work that needs all open logs: it measures their heap, expires and evicts their producers, and evicts uploaded segments.
 * The more logs there are, the rarer it runs, so that idle logs add no cost. Used by the store's timer.
 */
final class LogSweep {
    private static final int LOGS_PER_SECOND = 200;

    private final OpenLogs logs;
    private final LogStoreConfig config;
    private final RetentionSweep retention;
    private final ProducerEviction producerEviction;
    private long secondsSinceSweep;

    LogSweep(OpenLogs logs, LogStoreConfig config, RetentionSweep retention) {
        this.logs = logs;
        this.config = config;
        this.retention = retention;
        this.producerEviction = new ProducerEviction(config.producers());
    }

    /** Called once a second. */
    synchronized void tick() {
        secondsSinceSweep++;
        if (secondsSinceSweep * LOGS_PER_SECOND < logs.count()
                && !config.producers().isNearLimit()) {
            return;
        }
        secondsSinceSweep = 0;
        List<SegmentedLog> open = logs.all();
        config.segments()
                .measured(open.stream().mapToLong(SegmentedLog::heapBytes).sum(), open.size());
        open.forEach(SegmentedLog::expireProducersIfDue);
        producerEviction.run(open, config.clock().millis());
        retention.evictUploaded(open);
    }
}
