package io.millrace.connect.supervision;

import io.millrace.api.standby.DescribeReadOnlyCall;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the address of the cluster leads to another one, or that the cluster has become a standby. Kafka Connect would go on with the
 * state of the first, or run the connectors of the primary a second time. Safe for any thread.
 */
public final class ClusterWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
    private static final long INTERVAL_MS = 1_000;

    private final CompletableFuture<String> replaced = new CompletableFuture<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("cluster-watch").factory());

    /**
     * @param configTopic has the configurations of the worker's group
     * @throws PolicyViolationException if that topic is a copy in a standby
     */
    public ClusterWatch(ClusterAdmin admin, String clusterId, String configTopic) {
        standbyRefusal(admin, configTopic).ifPresent(reason -> {
            throw new PolicyViolationException(reason);
        });
        var _ = timer.scheduleWithFixedDelay(
                () -> check(admin, clusterId, configTopic), INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private static Optional<String> standbyRefusal(ClusterAdmin admin, String configTopic) {
        try {
            return admin.find(DescribeReadOnlyCall.TYPE, new DescribeReadOnlyCall.Request(configTopic, ""))
                    .filter(DescribeReadOnlyCall.Result::isReadOnly)
                    .map(_ -> "This cluster is a standby, and has the primary's topic " + configTopic
                            + ", so the connectors would run in both clusters. Start the worker in the primary, or after a promotion."
                            + " For other connectors, choose another --group.");
        } catch (AuthorizationException e) {
            LOG.debug("Cannot describe {}. The worker reports the ACL that it lacks", configTopic, e);
            return Optional.empty();
        }
    }

    private void check(ClusterAdmin admin, String expected, String configTopic) {
        try {
            String found = AdminResponses.await(admin.describeCluster().clusterId());
            if (!expected.equals(found)) {
                replaced.complete("The brokers now belong to the cluster " + found + ", not to " + expected
                        + ". Start the worker again to run the connectors of that cluster.");
            } else {
                standbyRefusal(admin, configTopic).ifPresent(replaced::complete);
            }
        } catch (KafkaException e) {
            LOG.debug("Cannot read the id or the role of the cluster", e);
        }
    }

    /** Completes with sentences that name the cause and the next step. */
    public CompletableFuture<String> replaced() {
        return replaced;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
