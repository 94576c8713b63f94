package io.millrace.standby.director;

import io.millrace.standby.machine.Findings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the ends of the copies while the director waits for the primary. The leaders may have copied records since the director's last
 * measurement, and the status has to count them as at risk just when the primary is lost. Has a thread. Safe for any thread.
 */
final class EndWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EndWatch.class);
    private static final long INTERVAL_MS = 700;

    private final Supplier<Findings> findings;
    private final Function<List<TopicPartition>, Map<TopicPartition, Long>> reader;
    private final Thread thread;
    private volatile Optional<Measurement> last = Optional.empty();
    private volatile boolean isClosed;

    /** @param number of the director's measurement that it replaces */
    private record Measurement(long number, Map<TopicPartition, Long> ends) {}

    /**
     * @param reader returns the ends of those partitions that are available. Only this thread calls it
     * @param closeReader runs when the thread ends
     */
    EndWatch(
            Supplier<Findings> findings,
            Function<List<TopicPartition>, Map<TopicPartition, Long>> reader,
            Runnable closeReader) {
        this.reader = reader;
        this.findings = findings;
        this.thread = Thread.ofPlatform().daemon().name("standby-ends").unstarted(() -> run(closeReader));
        thread.start();
    }

    /** Returns the director's findings, with the latest ends. */
    Findings latest() {
        Findings found = findings.get();
        return last.filter(later -> later.number() == found.ownEndsNumber())
                .map(later -> found.withLaterOwnEnds(later.ends()))
                .orElse(found);
    }

    private void run(Runnable closeReader) {
        try {
            long seen = -1;
            while (!isClosed) {
                Findings found = findings.get();
                if (found.ownEndsNumber() == seen) {
                    measure(seen, List.copyOf(found.ownEnds().keySet()));
                }
                seen = found.ownEndsNumber();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS));
            }
        } finally {
            closeReader.run();
        }
    }

    private void measure(long number, List<TopicPartition> partitions) {
        try {
            if (!partitions.isEmpty()) {
                last = Optional.of(new Measurement(number, reader.apply(partitions)));
            }
        } catch (KafkaException e) {
            LOG.debug("Cannot measure the copies. The director reports that", e);
        }
    }

    /** Does not wait. The thread uses no log, so it may be interrupted. */
    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
