package io.millrace.cli.cluster;

import io.millrace.cli.cluster.ClusterDescription.Broker;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace cluster remove}. */
@Command(name = "remove", header = "Remove a stopped broker without replicas from the cluster.", footer = """
    Example, with the steps before it:
      millrace cluster drain 3
      (stop broker 3)
      millrace cluster remove 3\
    """)
final class ClusterRemoveCommand extends AdminCommand {
    @Parameters(paramLabel = "BROKER", description = "The broker's id, see 'millrace cluster status'.")
    int id;

    @Override
    protected void run(Admin admin) {
        requireRemovable(ClusterDescription.of(admin), id);
        await(admin.unregisterBroker(id).all());
        printResult("Removed broker " + id + " from the cluster.", "broker", id, "removed", true);
    }

    /** @throws CliException with the step that has to come first */
    static void requireRemovable(ClusterDescription cluster, int id) {
        Broker broker = cluster.brokers().stream()
                .filter(each -> each.node().id() == id)
                .findFirst()
                .orElseThrow(() -> ClusterLayout.brokerNotFound(id));
        if (!broker.replicas().isEmpty()) {
            throw CliException.failed("Broker " + id + " has replicas of " + PartitionNames.summary(broker.replicas())
                    + ". Move them with 'millrace cluster drain " + id
                    + "', stop the broker, and remove it then.");
        }
        if (!broker.node().isFenced()) {
            throw CliException.failed("Broker " + id + " is running. Stop it first.");
        }
    }
}
