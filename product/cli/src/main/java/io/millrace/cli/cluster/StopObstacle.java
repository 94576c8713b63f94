package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.PARTITION_ORDER;

import io.millrace.insight.verdict.DescribedMinInSync;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * A reason why a broker cannot be stopped without harm to clients. No I/O.
 *
 * @param reason for scripts: {@code last_copy}, {@code min_insync_replicas} or {@code quorum}
 * @param isTemporary whether it ends when other brokers run and have caught up
 * @param partitions those that are affected
 */
record StopObstacle(String reason, boolean isTemporary, List<TopicPartition> partitions, String text) {
    private static final String QUORUM = "quorum";

    private enum Harm {
        ONLY_REPLICA(
                "last_copy",
                false,
                "It has the only replica of %s, which would be offline. Add replicas, or move them with 'millrace cluster drain BROKER'."),
        LAST_IN_SYNC(
                "last_copy",
                true,
                "It has the last in-sync replica of %s, which would be offline. Wait until other replicas are in sync."),
        TOO_FEW_REPLICAS(
                "min_insync_replicas",
                false,
                "Producers with acks=all would be rejected by %s, whose min.insync.replicas needs all replicas. Add replicas, or lower min.insync.replicas."),
        TOO_FEW_IN_SYNC(
                "min_insync_replicas",
                true,
                "Producers with acks=all would be rejected by %s, with fewer in-sync replicas than min.insync.replicas. Wait until other replicas are in sync.");

        private final String reason;
        private final boolean isTemporary;
        private final String text;

        Harm(String reason, boolean isTemporary, String text) {
            this.reason = reason;
            this.isTemporary = isTemporary;
            this.text = text;
        }
    }

    /** @param minInSync min.insync.replicas of each topic with an in-sync replica on the broker */
    static List<StopObstacle> ofPartitions(
            int brokerId, Collection<TopicDescription> topics, Function<String, DescribedMinInSync> minInSync) {
        Map<Harm, List<TopicPartition>> harmed = new EnumMap<>(Harm.class);
        for (TopicDescription topic : topics) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                if (isInSync(brokerId, partition)) {
                    harm(
                                    partition,
                                    minInSync
                                            .apply(topic.name())
                                            .required(partition.replicas().size(), 0))
                            .ifPresent(harm -> harmed.computeIfAbsent(harm, _ -> new ArrayList<>())
                                    .add(new TopicPartition(topic.name(), partition.partition())));
                }
            }
        }
        List<StopObstacle> obstacles = new ArrayList<>();
        harmed.forEach((harm, partitions) -> obstacles.add(new StopObstacle(
                harm.reason,
                harm.isTemporary,
                partitions.stream().sorted(PARTITION_ORDER).toList(),
                harm.text.replace("%s", PartitionNames.summary(partitions)))));
        return obstacles;
    }

    static boolean isInSync(int brokerId, TopicPartitionInfo partition) {
        return partition.isr().stream().anyMatch(node -> node.id() == brokerId);
    }

    /** A partition with fewer replicas than min.insync.replicas needs all of them. */
    private static Optional<Harm> harm(TopicPartitionInfo partition, int minInSync) {
        int replicas = partition.replicas().size();
        int remaining = partition.isr().size() - 1;
        if (replicas == 1) {
            return Optional.of(Harm.ONLY_REPLICA);
        }
        if (remaining == 0) {
            return Optional.of(Harm.LAST_IN_SYNC);
        }
        if (replicas <= minInSync) {
            return Optional.of(Harm.TOO_FEW_REPLICAS);
        }
        return remaining < minInSync ? Optional.of(Harm.TOO_FEW_IN_SYNC) : Optional.empty();
    }

    /**
     * Of two voters, the one that stops makes the other the only voter, which takes a controlled shutdown.
     *
     * @param running ids of the brokers that are not fenced
     */
    static Optional<StopObstacle> ofQuorum(int brokerId, Set<Integer> voters, Set<Integer> running) {
        long remaining = voters.stream()
                .filter(id -> id != brokerId && running.contains(id))
                .count();
        if (!voters.contains(brokerId) || remaining > (voters.size() == 2 ? 0 : voters.size() / 2)) {
            return Optional.empty();
        }
        if (voters.size() == 1) {
            return Optional.of(
                    new StopObstacle(
                            QUORUM,
                            false,
                            List.of(),
                            "It is the only voter of the metadata quorum, so the cluster would have no controller. Add brokers."));
        }
        return Optional.of(
                new StopObstacle(
                        QUORUM,
                        true,
                        List.of(),
                        "Only " + remaining + " of the " + voters.size()
                                + " voters of the metadata quorum would be running, so the cluster would have no controller. Start the brokers that are down."));
    }

    /** Without a controller, the states of brokers and replicas may be out of date. */
    static StopObstacle noController() {
        return new StopObstacle(
                QUORUM,
                true,
                List.of(),
                "The cluster has no controller, so no other broker could take over. Start a majority of the voters.");
    }
}
