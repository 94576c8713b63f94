package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.allTopicNames;
import static io.millrace.cli.command.AdminCommand.await;

import com.google.common.collect.Maps;
import io.millrace.client.ResourceReader;
import io.millrace.client.ResourceWriter;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.move.MovePlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Limits the bandwidth of moving replicas (KIP-73) like Kafka's tools: with a rate for all brokers, and a list of throttled replicas for each
 * topic. A command lists only the replicas that it is moving now, so several commands can run at the same time. If a command is killed, its
 * throttle stays until the replicas are copied, and the next command removes it ({@link #removeStale}).
 *
 * @param bytesPerSecond with {@link #UNLIMITED}, no method changes anything
 */
record ReassignmentThrottle(Admin admin, long bytesPerSecond) implements AutoCloseable {
    private static final long UNLIMITED = MovePlan.DEFAULT_RATE;

    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final List<String> RATES =
            List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");
    private static final String SOURCES = "leader.replication.throttled.replicas";
    private static final String TARGETS = "follower.replication.throttled.replicas";

    /** Throttles the replicas of these moves. */
    void add(Collection<ReplicaMove> moves) {
        if (bytesPerSecond == UNLIMITED || moves.isEmpty()) {
            return;
        }
        String rate = Long.toString(bytesPerSecond);
        new ResourceWriter(admin).configure(ALL_BROKERS, ResourceWriter.edits(Maps.toMap(RATES, _ -> rate), List.of()));
        alterReplicaLists(moves, OpType.APPEND);
    }

    /** Removes the throttle of these moves. */
    void remove(Collection<ReplicaMove> moves) {
        if (bytesPerSecond != UNLIMITED) {
            alterReplicaLists(moves, OpType.SUBTRACT);
        }
    }

    private void alterReplicaLists(Collection<ReplicaMove> moves, OpType operation) {
        Map<String, List<String>> sources = new HashMap<>();
        Map<String, List<String>> targets = new HashMap<>();
        for (ReplicaMove move : moves) {
            List<Integer> before = move.partition().replicas();
            before.forEach(id -> addReplica(sources, move, id));
            move.replicas().stream().filter(id -> !before.contains(id)).forEach(id -> addReplica(targets, move, id));
        }
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        targets.forEach((topic, replicas) -> changes.put(
                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                List.of(
                        alterList(SOURCES, sources.getOrDefault(topic, List.of()), operation),
                        alterList(TARGETS, replicas, operation))));
        alterTopics(admin, changes);
    }

    /** The format of both lists is PARTITION:BROKER. */
    private static void addReplica(Map<String, List<String>> replicasByTopic, ReplicaMove move, int brokerId) {
        replicasByTopic
                .computeIfAbsent(move.partition().topic(), name -> new ArrayList<>())
                .add(move.partition().partition() + ":" + brokerId);
    }

    private static AlterConfigOp alterList(String key, List<String> replicas, OpType operation) {
        return new AlterConfigOp(new ConfigEntry(key, String.join(",", replicas)), operation);
    }

    private static void alterTopics(Admin admin, Map<ConfigResource, Collection<AlterConfigOp>> changes) {
        for (var altered : admin.incrementalAlterConfigs(changes).values().values()) {
            try {
                await(altered);
            } catch (UnknownTopicOrPartitionException e) {
                // The topic was deleted meanwhile.
            }
        }
    }

    /**
     * Removes what killed commands have left: throttles of replicas that no longer move, and the rate if it has no replicas left.
     *
     * @param reassigning partitions that are being reassigned
     * @return the number of topics that were changed
     */
    static int removeStale(Admin admin, Set<TopicPartition> reassigning) {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        boolean isRateInUse = false;
        for (var topic : topicConfigs(admin).entrySet()) {
            String name = topic.getKey().name();
            Predicate<String> isMoving = replica -> reassigning.contains(
                    new TopicPartition(name, Integer.parseInt(replica.substring(0, replica.indexOf(':')))));
            List<AlterConfigOp> removals = new ArrayList<>();
            for (String key : List.of(SOURCES, TARGETS)) {
                List<String> replicas = throttledReplicas(topic.getValue(), key);
                List<String> stale = replicas.stream().filter(isMoving.negate()).toList();
                isRateInUse |= stale.size() < replicas.size();
                if (!stale.isEmpty()) {
                    removals.add(alterList(key, stale, OpType.SUBTRACT));
                }
            }
            if (!removals.isEmpty()) {
                changes.put(topic.getKey(), removals);
            }
        }
        alterTopics(admin, changes);
        if (!isRateInUse && !changes.isEmpty()) {
            removeRates(admin);
        }
        return changes.size();
    }

    private static Map<ConfigResource, Config> topicConfigs(Admin admin) {
        var topics = allTopicNames(admin).stream()
                .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .toList();
        return new ResourceReader(admin).configs(topics);
    }

    /** Ignores "*" for all replicas: these commands never set it, so it is not theirs to remove. */
    private static List<String> throttledReplicas(Config config, String key) {
        ConfigEntry entry = config.get(key);
        return entry == null
                ? List.of()
                : Arrays.stream(entry.value().split(","))
                        .filter(replica -> replica.indexOf(':') > 0)
                        .toList();
    }

    private static void removeRates(Admin admin) {
        new ResourceWriter(admin).configure(ALL_BROKERS, ResourceWriter.edits(Map.of(), RATES));
    }

    /** Removes the rate and the lists that have become empty, unless another command still needs the rate. */
    @Override
    public void close() {
        if (bytesPerSecond == UNLIMITED) {
            return;
        }
        Map<ConfigResource, Config> topics = topicConfigs(admin);
        if (topics.values().stream()
                .allMatch(config -> throttledReplicas(config, SOURCES).isEmpty()
                        && throttledReplicas(config, TARGETS).isEmpty())) {
            removeRates(admin);
            Map<ConfigResource, Collection<AlterConfigOp>> deletions = new HashMap<>();
            topics.forEach((topic, config) -> deletions.put(topic, deletionsOfEmptyLists(config)));
            deletions.values().removeIf(Collection::isEmpty);
            alterTopics(admin, deletions);
        }
    }

    private static List<AlterConfigOp> deletionsOfEmptyLists(Config config) {
        return config.entries().stream()
                .filter(entry -> List.of(SOURCES, TARGETS).contains(entry.name())
                        && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                        && entry.value().isEmpty())
                .map(entry -> new AlterConfigOp(entry, OpType.DELETE))
                .toList();
    }
}
