package io.millrace.cli.cluster;

import io.millrace.api.admin.CancelMovesCall;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.metadata.balance.BrokerDrain;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.move.MoveRequest.Progress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace cluster drain}. */
@Command(name = "drain", header = "Move all replicas from a broker to the others.", description = """
    The broker gets no new replicas, and serves clients until its last replica is in
    sync on another broker. The broker may also be down for good.

    If you interrupt the command, the moves continue. --cancel stops them and keeps
    the broker.\
    """, footer = """
        Examples:
          millrace cluster drain 3 --dry-run
          millrace cluster drain 3
          millrace cluster drain 3 --cancel\
        """)
final class ClusterDrainCommand extends ReassignmentCommand {
    private static final String CORDONED_LOG_DIRS = "cordoned.log.dirs";

    /** A plan may fail because a broker stops, or somebody else may move partitions to this broker. */
    private static final int MAX_ROUNDS = 5;

    @Parameters(paramLabel = "BROKER", description = "The broker's id, see 'millrace cluster status'.")
    int broker;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Option(
            names = "--fewer-replicas",
            description = {
                "Reduce the replicas of partitions that have one on every other broker.",
                "The cluster restores them when a broker is added."
            })
    boolean fewerReplicas;

    @Option(names = "--cancel", description = "Stop draining, and keep the remaining replicas.")
    boolean cancel;

    @Override
    protected void run(Admin admin) {
        requireValidOptions();
        if (cancel) {
            confirmation.refuseDryRun("--cancel");
            cancelDrain(admin);
            return;
        }
        boolean dryRun = confirmation.isDryRun();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            ClusterLayout layout = ClusterLayout.of(admin);
            layout.requireBroker(broker);
            requireTarget(layout);
            if (round == 0) {
                confirmation.ask(() -> change(layout));
            }
            if (!dryRun) {
                removeStaleThrottles(admin, layout);
                alterCordon(admin, OpType.SET);
            }
            BrokerDrain drain = planWithLeaders(layout);
            List<ReplicaMove> moves = moves(drain);
            List<String> problems = problems(layout.leaderlessOn(broker), drain);
            if (moves.isEmpty() && layout.reassigningOn(broker).isEmpty()) {
                finish(problems);
                return;
            }
            if (json) {
                printMoves(moves);
            } else {
                print(table(layout, moves) + '\n' + summary(moves) + ".\n");
            }
            problems.forEach(this::printProgress);
            if (dryRun) {
                return;
            }
            executeMoves(admin, broker, moves);
            new ReassignmentRun(admin).awaitEnd((_, other) -> other.replicas().contains(broker));
        }
        throw CliException.failed(
                "Broker " + broker + " still has replicas, because other brokers stopped or somebody else moves"
                        + " partitions to it. Run this again later.");
    }

    private String change(ClusterLayout layout) {
        BrokerDrain drain = planWithLeaders(layout);
        List<ReplicaMove> moves = moves(drain);
        return table(layout, moves) + '\n' + summary(moves) + ". Broker " + broker + " will get no new replicas.\n"
                + String.join("\n", problems(layout.leaderlessOn(broker), drain));
    }

    private void requireTarget(ClusterLayout layout) {
        if (layout.brokers().stream().noneMatch(other -> other.acceptsReplicas() && other.brokerId() != broker)) {
            throw CliException.failed(
                    "No other broker can take the replicas of broker " + broker + ". Add a broker first.");
        }
    }

    /** Leaves out partitions without a leader: their moves would never finish. */
    private BrokerDrain planWithLeaders(ClusterLayout layout) {
        BrokerDrain all = BrokerDrain.of(broker, layout.brokers(), layout.partitions());
        Predicate<PlacedPartition> hasLeader = partition ->
                !layout.leaderless().contains(new TopicPartition(partition.topic(), partition.partition()));
        return new BrokerDrain(
                all.moves().stream()
                        .filter(move -> hasLeader.test(move.partition()))
                        .toList(),
                all.unmovable().stream().filter(hasLeader).toList());
    }

    private List<ReplicaMove> moves(BrokerDrain drain) {
        return fewerReplicas
                ? Stream.concat(drain.moves().stream(), drain.fewerReplicas(broker).stream())
                        .toList()
                : drain.moves();
    }

    /** The partitions that cannot leave the broker, each with the next step. */
    private List<String> problems(List<TopicPartition> leaderless, BrokerDrain drain) {
        List<String> problems = new ArrayList<>();
        if (!leaderless.isEmpty()) {
            problems.add(
                    "Without a leader: " + PartitionNames.summary(leaderless)
                            + ". Run 'millrace doctor' for the cause. If a broker with their replicas is down, start it. If they are lost, delete the topics.");
        }
        List<TopicPartition> onEveryBroker =
                unmovable(drain, partition -> partition.replicas().size() > 1);
        if (!onEveryBroker.isEmpty() && !fewerReplicas) {
            problems.add("With a replica on every other broker: " + PartitionNames.summary(onEveryBroker)
                    + ". Add a broker, or accept one replica less with --fewer-replicas.");
        }
        List<TopicPartition> withoutTarget =
                unmovable(drain, partition -> partition.replicas().size() == 1);
        if (!withoutTarget.isEmpty()) {
            problems.add("No other broker can take " + PartitionNames.summary(withoutTarget) + ". Add a broker.");
        }
        return problems;
    }

    private static List<TopicPartition> unmovable(BrokerDrain drain, Predicate<PlacedPartition> filter) {
        return drain.unmovable().stream()
                .filter(filter)
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .toList();
    }

    private void finish(List<String> problems) {
        if (!problems.isEmpty()) {
            throw CliException.failed("Broker " + broker + " still has replicas. " + String.join(" ", problems)
                    + (confirmation.isDryRun()
                            ? ""
                            : " The broker gets no new replicas until you run this with --cancel."));
        }
        printResult(
                "Broker " + broker + " has no replicas. You can stop it, and then run 'millrace cluster remove "
                        + broker + "'.",
                "broker",
                broker,
                "empty",
                true);
    }

    /**
     * Sets whether the broker gets new replicas (KIP-1066). This is a setting of the broker itself, so it must be running. A fenced broker gets no
     * new replicas while others can take them.
     *
     * @return false if the broker is not running
     */
    private boolean alterCordon(Admin admin, OpType operation) {
        if (await(admin.describeCluster().nodes()).stream().noneMatch(node -> node.id() == broker)) {
            return false;
        }
        Collection<AlterConfigOp> change =
                List.of(new AlterConfigOp(new ConfigEntry(CORDONED_LOG_DIRS, "*"), operation));
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
        await(admin.incrementalAlterConfigs(Map.of(resource, change)).all());
        return true;
    }

    private void cancelDrain(Admin admin) {
        ClusterLayout.of(admin).requireBroker(broker);
        int planned = operations(admin)
                .find(CancelMovesCall.TYPE, new CancelMovesCall.Request(broker))
                .orElse(Progress.NONE)
                .remaining();
        Set<TopicPartition> leaving = await(admin.listPartitionReassignments().reassignments()).entrySet().stream()
                .filter(entry -> entry.getValue().removingReplicas().contains(broker))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        new ReassignmentRun(admin).cancel(leaving);
        boolean uncordoned = alterCordon(admin, OpType.DELETE);
        removeStaleThrottles(admin, ClusterLayout.of(admin));
        printResult(
                "Cancelled " + (planned + leaving.size()) + " move(s). "
                        + (uncordoned
                                ? "Broker " + broker + " gets new replicas again."
                                : "Broker " + broker
                                        + " is not running: run this again when it is, so that it gets new replicas."),
                "broker",
                broker,
                "cancelled",
                planned + leaving.size(),
                "getsNewReplicas",
                uncordoned);
    }
}
