package io.millrace.remote.verify;

import io.millrace.remote.verify.ReplicaObjects.Evictable;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a replica evict records only directly after it has checked their objects. Safe for any thread; never blocks. */
final class EvictionChecks {
    private static final Logger LOG = LoggerFactory.getLogger(EvictionChecks.class);
    private static final long VALID_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The pause of a partition after a finding or a failure. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** While the store is away, one check starts in this time. */
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int FAILURES_UNTIL_AWAY = 10;
    private static final Evictable FAILED = new Evictable(-1, true);

    private final Executor threads;
    private final LongSupplier nanoTime;
    private final Set<ReplicaObjects> running = new HashSet<>();

    /** The recent results, the oldest first. */
    private final LinkedHashMap<ReplicaObjects, Confirmation> results = new LinkedHashMap<>();

    private int failures;
    private long startedNanos;
    private long loggedNanos;

    private record Confirmation(long endOffset, boolean isComplete, long nanos) {}

    EvictionChecks(Executor threads, LongSupplier nanoTime) {
        this.threads = threads;
        this.nanoTime = nanoTime;
        this.loggedNanos = nanoTime.getAsLong() - VALID_NANOS;
    }

    /** Returns the end of the records that a recent check has confirmed, and starts a check of the rest. */
    synchronized long confirmedEnd(ReplicaObjects replica, long startOffset, long endOffset) {
        long nowNanos = nanoTime.getAsLong();
        while (!results.isEmpty() && nowNanos - results.firstEntry().getValue().nanos() > VALID_NANOS) {
            results.pollFirstEntry();
        }
        Confirmation last = results.get(replica);
        long confirmed = last == null ? startOffset : Math.clamp(last.endOffset(), startOffset, endOffset);
        boolean pauses = (last != null && !last.isComplete() && nowNanos - last.nanos() < RETRY_NANOS)
                || (failures == FAILURES_UNTIL_AWAY && nowNanos - startedNanos < PROBE_NANOS);
        if (confirmed < endOffset && !pauses && running.add(replica)) {
            startedNanos = nowNanos;
            threads.execute(() -> check(replica, confirmed, endOffset));
        }
        return confirmed;
    }

    private void check(ReplicaObjects replica, long startOffset, long endOffset) {
        Evictable result = FAILED;
        try {
            result = replica.checkBeforeEviction(startOffset, endOffset);
        } catch (IOException | KafkaException e) {
            log(replica, e);
        } finally {
            ended(replica, result);
        }
    }

    private synchronized void log(ReplicaObjects replica, Exception failure) {
        if (nanoTime.getAsLong() - loggedNanos >= VALID_NANOS) {
            loggedNanos = nanoTime.getAsLong();
            LOG.info(
                    "The segments of {} stay on disk until their objects can be checked: {}",
                    replica.id().topicPartition(),
                    failure.getMessage());
        }
    }

    private synchronized void ended(ReplicaObjects replica, Evictable result) {
        running.remove(replica);
        failures = result.equals(FAILED) ? Math.min(FAILURES_UNTIL_AWAY, failures + 1) : 0;
        results.putLast(replica, new Confirmation(result.endOffset(), !result.hasFinding(), nanoTime.getAsLong()));
    }
}
