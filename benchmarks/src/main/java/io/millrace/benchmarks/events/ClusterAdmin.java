package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.MeasuredCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** Queries and configures a cluster whose brokers come and go. Used by one thread. */
final class ClusterAdmin implements AutoCloseable {
    static final int BROKERS = 3;

    /** More requests would add to the load. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Admin admin;
    private final Timeline timeline;
    private final Duration waitMax;

    ClusterAdmin(MeasuredCluster cluster, Timeline timeline, Duration waitMax) {
        this.admin = Admin.create(Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()));
        this.timeline = timeline;
        this.waitMax = waitMax;
    }

    Admin client() {
        return admin;
    }

    /** Polls a condition, and notes when it holds. A failed request counts as false. */
    void await(String state, Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (System.nanoTime() - start < waitMax.toNanos()) {
            try {
                if (condition.call()) {
                    timeline.note("Confirmed that " + state);
                    return;
                }
            } catch (ExecutionException e) {
                timeline.note("Repeating a request after " + e.getMessage());
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new IOException("Cannot confirm within " + waitMax.toSeconds() + " s that " + state);
    }

    int controller() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    /** Includes the internal topics. */
    Collection<TopicDescription> topics() throws Exception {
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(names).allTopicNames().get().values();
    }

    /** Waits until all partitions meet a condition. A broker that is starting may list none. */
    void awaitPartitions(String state, Predicate<TopicPartitionInfo> condition) throws Exception {
        await(state, () -> {
            Collection<TopicDescription> topics = topics();
            return !topics.isEmpty()
                    && topics.stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(condition);
        });
    }

    void set(ConfigResource.Type type, String name, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), changes))
                .all()
                .get();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
