package io.millrace.cli.cluster;

import io.millrace.api.admin.CancelMovesCall;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.output.Table;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.move.MovePlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace cluster rebalance}. */
@Command(
        name = "rebalance",
        header = "Distribute replicas, leaders, data and traffic evenly over the brokers.",
        description = """
            The command shows what will move, and why. It copies as
            little as possible, and never reduces the number of racks of a partition.\
            """,
        footer = """
            Examples:
              millrace cluster rebalance --dry-run
              millrace cluster rebalance --yes --throttle 50\
            """)
final class ClusterRebalanceCommand extends ReassignmentCommand {
    private static final int MAX_REASONS = 10;
    private static final String LIMITS =
            "Racks, free space, pinned partitions and single large partitions limit what can be moved.\n";

    @Mixin
    Confirmation.WithExecute confirmation = new Confirmation.WithExecute();

    @Option(names = "--keep-pinned", description = "Leave pinned partitions as they are, like automatic balancing.")
    boolean keepPinned;

    @Option(names = "--cancel", description = "Stop the running rebalance. Finished moves stay.")
    boolean cancel;

    @Override
    protected void run(Admin admin) {
        requireValidOptions();
        if (cancel) {
            confirmation.refuseDryRun("--cancel");
            int cancelled = operations(admin)
                    .call(CancelMovesCall.TYPE, new CancelMovesCall.Request(MovePlan.REBALANCE))
                    .remaining();
            printResult("Cancelled " + cancelled + " move(s).", "cancelled", cancelled);
            return;
        }
        ClusterLayout layout = ClusterLayout.of(admin);
        if (!layout.reassignments().isEmpty()) {
            printProgress(PartitionNames.count(layout.reassignments().size())
                    + " are being reassigned already and stay as they are.");
        }
        boolean execute = !confirmation.isDryRun();
        RebalancePlan plan = RebalancePlan.of(admin, layout, keepPinned);
        List<ReplicaMove> moves = plan.moves();
        if (json) {
            printAsJson(plan);
        } else {
            print(text(
                    layout,
                    plan,
                    execute ? "" : " Run this again with " + confirmation.executeOption() + " to move them."));
        }
        if (!moves.isEmpty()) {
            confirmation.ask(() -> json ? summary(moves) + '.' : "");
        }
        if (execute) {
            removeStaleThrottles(admin, layout);
        }
        if (execute && !(moves.isEmpty() && layout.reassignments().isEmpty())) {
            if (!executeMoves(admin, MovePlan.REBALANCE, moves)) {
                throw CliException.failed(
                        "Some partitions were not moved. Run this again when 'millrace cluster status' shows all"
                                + " brokers as running.");
            }
            if (!json && !moves.isEmpty()) {
                print("Done.\n");
            }
        }
    }

    private void printAsJson(RebalancePlan plan) {
        plan.reasons().forEach((move, reason) -> {
            var object = toJson(move);
            object.put("reason", reason);
            printJson(object);
        });
        plan.remaining().forEach(each -> printProgress("Not balanced: " + each + '.'));
    }

    /** @param nextStep follows the summary of the moves */
    static String text(ClusterLayout layout, RebalancePlan plan, String nextStep) {
        List<ReplicaMove> moves = plan.moves();
        String remaining =
                plan.remaining().stream().map(each -> "  " + each + '\n').collect(Collectors.joining());
        if (moves.isEmpty()) {
            return remaining.isEmpty()
                    ? "The cluster is balanced.\n"
                    : "Nothing can be moved now, but this is uneven or in the way:\n" + remaining + LIMITS;
        }
        return table(layout, moves)
                + '\n'
                + reasons(plan)
                + '\n'
                + (remaining.isEmpty() ? "" : "This remains uneven or in the way:\n" + remaining + LIMITS)
                + (plan.pinned() == 0
                        ? ""
                        : "The plan includes " + plan.pinned()
                                + " pinned partition(s). --keep-pinned leaves them out.\n")
                + summary(moves)
                + '.'
                + nextStep
                + '\n';
    }

    private static String reasons(RebalancePlan plan) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (String reason : plan.reasons().values()) {
            counts.merge(
                    counts.size() < MAX_REASONS || counts.containsKey(reason) ? reason : "others; see --json",
                    1,
                    Integer::sum);
        }
        var table = new Table("PARTITIONS", "REASON");
        counts.forEach((reason, count) -> table.row(count, reason));
        return table.text();
    }
}
