package io.millrace.cli.cluster;

import io.millrace.api.admin.DescribeMovesCall;
import io.millrace.api.admin.DescribeMovesCall.Plans;
import io.millrace.api.admin.MoveCall;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.balance.UsableBroker;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.metadata.move.MoveRequest.State;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that plans moves of replicas, prints the plan and has the controller execute it. */
abstract class ReassignmentCommand extends AdminCommand {
    private static final long PROGRESS_INTERVAL_MS = 5_000;
    private static final long MIB = 1 << 20;

    @Option(
            names = "--at-once",
            paramLabel = "N",
            defaultValue = "" + MovePlan.DEFAULT_AT_ONCE,
            order = SHARED_OPTION,
            description = "Partitions to move at the same time. Default: ${DEFAULT-VALUE}.")
    int atOnce;

    @Option(
            names = "--throttle",
            paramLabel = "MIB",
            order = SHARED_OPTION,
            description = {
                "Limit for copying in MiB per second for each broker.",
                "Default: auto.move.max.bytes.per.second."
            })
    @Nullable
    Integer throttleMib;

    private long lastProgressMs;

    void requireValidOptions() {
        if (atOnce < 1) {
            throw CliException.usage("--at-once must be at least 1, not " + atOnce + '.');
        }
        if (throttleMib != null && throttleMib < 1) {
            throw CliException.usage("--throttle must be at least 1 MiB per second, not " + throttleMib + '.');
        }
    }

    /** Removes throttles that a killed command has left. */
    void removeStaleThrottles(Admin admin, ClusterLayout layout) {
        int topics =
                ReassignmentThrottle.removeStale(admin, layout.reassignments().keySet());
        if (topics > 0) {
            printProgress(
                    "Removed the replication throttle that an earlier command had left on " + topics + " topic(s).");
        }
    }

    /**
     * Moves the replicas and waits for the end.
     *
     * @param broker as in {@link MovePlan}
     * @return whether all partitions have moved
     */
    boolean executeMoves(Admin admin, int broker, List<ReplicaMove> moves) {
        long rate = throttleMib == null ? MovePlan.DEFAULT_RATE : throttleMib * MIB;
        OperationClient operations = operations(admin);
        if (operations
                .find(DescribeMovesCall.TYPE, new Empty())
                .filter(Plans::supported)
                .isEmpty()) {
            try (ReassignmentThrottle throttle = new ReassignmentThrottle(admin, rate)) {
                return report(new ReassignmentRun(admin).run(moves, atOnce, throttle, this::printProgress));
            }
        }
        printProgress("The cluster continues if you interrupt this command. --cancel stops the moves.");
        // An empty plan takes over the active moves of an earlier one.
        var steps = moves.stream().map(ReplicaMove::toStep).toList();
        return report(follow(operations, new MovePlan(broker, atOnce, rate, steps)));
    }

    private Progress follow(OperationClient operations, MovePlan plan) {
        Plans latest = MoveCall.send(operations, plan);
        while (latest.progress(plan.broker()).isRunning()) {
            printProgress(latest.progress(plan.broker()));
            ReassignmentRun.sleep();
            Plans next = operations.call(DescribeMovesCall.TYPE, new Empty());
            latest = next.version() > latest.version() ? next : latest;
        }
        return latest.progress(plan.broker());
    }

    private boolean report(Progress result) {
        printProgress(result);
        if (result.state() == State.CANCELLED) {
            throw CliException.failed("Somebody has cancelled the moves. Run this again to continue.");
        }
        if (result.remaining() > 0) {
            printProgress("Gave up " + result.remaining()
                    + " move(s), because a broker is not running, or the replicas have changed meanwhile.");
        }
        return result.remaining() == 0;
    }

    private void printProgress(Progress progress) {
        long now = Time.SYSTEM.milliseconds();
        if (!progress.isRunning() || now - lastProgressMs >= PROGRESS_INTERVAL_MS) {
            lastProgressMs = now;
            printProgress("Moved " + progress.done() + " of " + PartitionNames.count(progress.total()) + ", copied "
                    + size(progress.bytes()) + '.');
        }
    }

    /** Prints to stderr, so that stdout has nothing but the result. */
    void printProgress(String text) {
        err().println(text);
        err().flush();
    }

    static String summary(List<ReplicaMove> moves) {
        long bytes = moves.stream().mapToLong(ReplicaMove::bytes).sum();
        int copies = moves.stream().mapToInt(ReplicaMove::copies).sum();
        return PartitionNames.count(moves.size()) + " to change, " + copies + " replica(s) to copy (" + size(bytes)
                + ')';
    }

    void printMoves(List<ReplicaMove> moves) {
        moves.forEach(move -> printJson(toJson(move)));
    }

    static Map<String, @Nullable Object> toJson(ReplicaMove move) {
        return JsonText.object(
                "topic", move.partition().topic(),
                "partition", move.partition().partition(),
                "replicas", move.partition().replicas(),
                "newReplicas", move.replicas(),
                "bytes", move.bytes());
    }

    /** The load of each broker before and after the moves. */
    static String table(ClusterLayout layout, List<ReplicaMove> moves) {
        Map<Integer, Load> before = new HashMap<>();
        Map<Integer, Load> after = new HashMap<>();
        layout.partitions().forEach(partition -> {
            addLoad(before, partition.replicas(), partition.bytes(), 1);
            addLoad(after, partition.replicas(), partition.bytes(), 1);
        });
        moves.forEach(move -> {
            addLoad(after, move.partition().replicas(), move.partition().bytes(), -1);
            addLoad(after, move.replicas(), move.partition().bytes(), 1);
        });
        var table = new Table("BROKER", "REPLICAS", "AFTER", "LEADERS", "AFTER", "SIZE", "AFTER");
        for (UsableBroker broker : layout.brokers()) {
            Load now = before.getOrDefault(broker.brokerId(), Load.NONE);
            Load then = after.getOrDefault(broker.brokerId(), Load.NONE);
            table.row(
                    broker.brokerId(),
                    now.replicas,
                    then.replicas,
                    now.preferredLeaders,
                    then.preferredLeaders,
                    size(now.bytes),
                    size(then.bytes));
        }
        return table.text();
    }

    private record Load(int replicas, int preferredLeaders, long bytes) {
        static final Load NONE = new Load(0, 0, 0);

        Load plus(Load other) {
            return new Load(replicas + other.replicas, preferredLeaders + other.preferredLeaders, bytes + other.bytes);
        }
    }

    /** @param sign 1 to add the replicas of a partition, -1 to remove them */
    private static void addLoad(Map<Integer, Load> loads, List<Integer> replicas, long bytes, int sign) {
        for (int i = 0; i < replicas.size(); i++) {
            loads.merge(replicas.get(i), new Load(sign, i == 0 ? sign : 0, sign * bytes), Load::plus);
        }
    }

    private static String size(long bytes) {
        return bytes < 10 * MIB ? (bytes + 1023) / 1024 + " KiB" : bytes / MIB + " MiB";
    }
}
