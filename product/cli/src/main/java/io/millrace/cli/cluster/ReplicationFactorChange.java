package io.millrace.cli.cluster;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.metadata.balance.LoadDistribution;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.balance.UsableBroker;
import io.millrace.metadata.move.MovePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The moves that give all partitions of a topic another number of replicas. */
public final class ReplicationFactorChange {
    private final ClusterLayout layout;
    private final List<ReplicaMove> moves;

    private ReplicationFactorChange(ClusterLayout layout, List<ReplicaMove> moves) {
        this.layout = layout;
        this.moves = moves;
    }

    /** @throws CliException if the cluster cannot make the change now */
    public static ReplicationFactorChange plan(Admin admin, String topic, int factor) {
        ClusterLayout layout = ClusterLayout.of(admin);
        return new ReplicationFactorChange(layout, moves(layout, topic, factor));
    }

    /** Keeps each preferred leader, and spreads the other replicas over the racks and then by load. */
    static List<ReplicaMove> moves(ClusterLayout layout, String topic, int factor) {
        Predicate<PlacedPartition> changes =
                each -> each.topic().equals(topic) && each.replicas().size() != factor;
        List<PlacedPartition> changed =
                layout.partitions().stream().filter(changes).toList();
        requireReady(layout, topic, changed, factor);
        var load = new LoadDistribution(layout.brokers());
        layout.partitions().stream().filter(changes.negate()).forEach(load::add);
        changed.forEach(partition -> kept(partition, factor).forEach(id -> load.add(id, partition)));

        List<ReplicaMove> moves = new ArrayList<>();
        for (PlacedPartition partition : changed) {
            boolean grows = partition.replicas().size() < factor;
            List<Integer> replicas = new ArrayList<>(kept(partition, factor));
            while (replicas.size() < factor) {
                int broker = load.chooseBroker(
                                partition,
                                replicas,
                                id -> grows || partition.replicas().contains(id))
                        .orElseThrow(() ->
                                CliException.failed("Too few brokers can take a replica for the replication factor "
                                        + factor + ". Start or add a broker; 'millrace cluster status' lists them."));
                load.add(broker, partition);
                replicas.add(broker);
            }
            moves.add(new ReplicaMove(partition, replicas));
        }
        return moves;
    }

    private static List<Integer> kept(PlacedPartition partition, int factor) {
        return partition.replicas().size() < factor
                ? partition.replicas()
                : partition.replicas().subList(0, 1);
    }

    /** The controller would replace a replica that is dropped from a broker which is down or drained. */
    private static void requireReady(ClusterLayout layout, String topic, List<PlacedPartition> changed, int factor) {
        if (layout.reassignments().keySet().stream().anyMatch(id -> id.topic().equals(topic))) {
            throw CliException.failed("Replicas of topic " + topic
                    + " are being moved. Run this again when 'millrace cluster status' shows no moves.");
        }
        Set<Integer> usable = layout.brokers().stream()
                .filter(UsableBroker::acceptsReplicas)
                .map(UsableBroker::brokerId)
                .collect(Collectors.toSet());
        for (PlacedPartition partition : changed) {
            var id = new TopicPartition(topic, partition.partition());
            if (layout.leaderless().contains(id)) {
                throw CliException.failed(id + " has no leader. Start the brokers that have its replicas first.");
            }
            if (partition.replicas().size() > factor
                    && !(layout.leadersInSync().containsKey(id) && usable.containsAll(partition.replicas()))) {
                throw CliException.failed(
                        "A replica of " + id
                                + " is not in sync, or its broker is down or being drained. 'millrace doctor' names it. Run this again when that has ended.");
            }
        }
    }

    /** Describes the copies, and the load of each broker before and after. */
    public String text() {
        return ReassignmentCommand.summary(moves) + ".\n\n" + ReassignmentCommand.table(layout, moves);
    }

    /**
     * Makes the moves, and waits for them.
     *
     * @param throttleMib the limit of each broker for copying, per second; null for none
     */
    public void execute(ClientOptions client, @Nullable Integer throttleMib, Consumer<String> progress) {
        if (moves.isEmpty()) {
            return;
        }
        progress.accept(
                ReassignmentCommand.summary(moves) + ". If you interrupt the command, run it again for the rest.");
        // A broker of version 1.2 lacks ReassignOperation, and pins the partitions for any other client id.
        client.useClientId("millrace-cluster-moves");
        try (Admin admin = client.admin();
                var throttle = new ReassignmentThrottle(
                        admin, throttleMib == null ? MovePlan.DEFAULT_RATE : (long) throttleMib << 20)) {
            int remaining = new ReassignmentRun(admin)
                    .run(moves, MovePlan.DEFAULT_AT_ONCE, throttle, _ -> {})
                    .remaining();
            if (remaining > 0) {
                throw CliException.failed("The replicas of " + PartitionNames.count(remaining)
                        + " have not changed, because a broker has stopped. Run this again when it is back.");
            }
        }
    }
}
