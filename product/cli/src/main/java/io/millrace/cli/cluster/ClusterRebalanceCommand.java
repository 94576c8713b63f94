package io.millrace.cli.cluster;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.metadata.balance.ReplicaBalancer;
import io.millrace.metadata.balance.ReplicaMove;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace cluster rebalance}. */
@Command(
        name = "rebalance",
        header = "Distribute replicas, leaders and data evenly over the brokers.",
        description = """
            Without --execute the command only shows what would move. It copies as little as
            possible, and never reduces the number of racks of a partition.\
            """,
        footer = """
            Examples:
              millrace cluster rebalance
              millrace cluster rebalance --execute --throttle 50\
            """)
final class ClusterRebalanceCommand extends ReassignmentCommand {
    @Option(names = "--execute", description = "Move the replicas, and wait until it is done.")
    boolean execute;

    @Override
    protected void run(Admin admin) {
        requireValidOptions();
        ClusterLayout layout = ClusterLayout.of(admin);
        if (!layout.reassignments().isEmpty()) {
            printProgress(PartitionNames.count(layout.reassignments().size())
                    + " are being reassigned already and stay as they are.");
        }
        if (execute) {
            removeStaleThrottles(admin, layout);
        }
        List<ReplicaMove> moves = ReplicaBalancer.moves(layout.brokers(), layout.partitions());
        if (json) {
            printMoves(moves);
        } else if (moves.isEmpty()) {
            print("The cluster is balanced.\n");
        } else {
            print(table(layout, moves)
                    + '\n'
                    + summary(moves)
                    + (execute ? ".\n" : ". Run this again with --execute to move them.\n"));
        }
        if (execute && !moves.isEmpty()) {
            if (!executeMoves(admin, moves).isEmpty()) {
                throw new CliException(
                        ExitCode.FAILED,
                        "Some partitions were not moved. Run this again when 'millrace cluster status' shows all"
                                + " brokers as running.");
            }
            if (!json) {
                print("Done.\n");
            }
        }
    }
}
