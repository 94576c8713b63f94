package io.millrace.connect.supervision;

import io.millrace.client.AdminResponses;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that the address of the cluster leads to another one. Kafka Connect would go on with the state of the first. Safe for any thread. */
public final class ClusterWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
    private static final long INTERVAL_MS = 1_000;

    private final CompletableFuture<String> replaced = new CompletableFuture<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("cluster-watch").factory());

    public ClusterWatch(Admin admin, String clusterId) {
        var _ = timer.scheduleWithFixedDelay(
                () -> check(admin, clusterId), INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void check(Admin admin, String expected) {
        try {
            String found = AdminResponses.await(admin.describeCluster().clusterId());
            if (!expected.equals(found)) {
                replaced.complete("The brokers now belong to the cluster " + found + ", not to " + expected + '.');
            }
        } catch (KafkaException e) {
            LOG.debug("Cannot read the id of the cluster", e);
        }
    }

    /** Completes with a sentence that names both clusters. */
    public CompletableFuture<String> replaced() {
        return replaced;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
