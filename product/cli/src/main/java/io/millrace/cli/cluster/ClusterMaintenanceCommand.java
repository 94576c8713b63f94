package io.millrace.cli.cluster;

import io.millrace.api.admin.MaintenanceCall;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.utils.Time;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace cluster maintenance}. */
@Command(
        name = "maintenance",
        header = "Move leaders away from a broker, and hold its repair.",
        description = """
    Other brokers take over its partitions and the controller role. It keeps its replicas
    and follows them. They are not rebuilt elsewhere while it is down, and automatic
    balancing rests. The maintenance lasts until --end, also across restarts.
    'millrace cluster status' lists the brokers in maintenance.\
    """,
        footer = """
        Examples:
          millrace cluster maintenance 3
          millrace cluster safe-to-stop 3 --wait
          millrace cluster maintenance 3 --end\
        """)
final class ClusterMaintenanceCommand extends AdminCommand {
    private static final long POLL_MS = 200;

    @Parameters(paramLabel = "BROKER", description = "The broker's id, see 'millrace cluster status'.")
    int broker;

    @Option(names = "--end", description = "End the maintenance: the broker leads its partitions again.")
    boolean end;

    /** What the broker still does for the cluster. */
    private record Roles(List<TopicPartition> leads, boolean isController, boolean canHandOver) {}

    @Override
    protected void run(Admin admin) {
        request(admin);
        if (end) {
            printResult("Broker " + broker + " is not in maintenance.", "broker", broker, "maintenance", false);
            return;
        }
        Roles roles = awaitHandover(admin);
        printResult(
                "Broker " + broker + " is in maintenance. "
                        + (roles.leads.isEmpty()
                                ? "It leads no partition."
                                : "It leads " + PartitionNames.summary(roles.leads) + " until another replica can.")
                        + (roles.isController ? " It is the controller until another voter can take over." : "")
                        + "\nBefore you stop it, run: millrace cluster safe-to-stop " + broker
                        + "\nWhen you have finished, run: millrace cluster maintenance " + broker + " --end",
                "broker",
                broker,
                "maintenance",
                true,
                "leads",
                roles.leads.size(),
                "controller",
                roles.isController);
    }

    private void request(Admin admin) {
        try {
            if (operations(admin)
                    .find(MaintenanceCall.TYPE, new MaintenanceCall.Request(broker, !end))
                    .isEmpty()) {
                throw CliException.failed(
                        "The broker that answered does not support maintenance: it is Apache Kafka, or an older Millrace. Upgrade all brokers, and run 'millrace cluster upgrade'.");
            }
        } catch (BrokerIdNotRegisteredException _) {
            throw ClusterLayout.brokerNotFound(broker);
        }
    }

    /** The controller role moves after the leaders, and the broker that answers may not know of either yet. */
    private Roles awaitHandover(Admin admin) {
        long startNanos = System.nanoTime();
        Roles roles = roles(admin);
        while (roles.canHandOver
                && System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(client.timeoutMs())) {
            Time.SYSTEM.sleep(POLL_MS);
            roles = roles(admin);
        }
        return roles;
    }

    private Roles roles(Admin admin) {
        QuorumInfo quorum = await(admin.describeMetadataQuorum().quorumInfo());
        boolean isController = quorum.leaderId() == broker;
        var led = describePartitions(admin, allTopicNames(admin));
        led.values().removeIf(info -> info.leader() == null || info.leader().id() != broker);
        boolean canHandOver = (isController && quorum.voters().size() > 1)
                || led.values().stream().anyMatch(info -> info.isr().size() > 1);
        return new Roles(List.copyOf(led.keySet()), isController, canHandOver);
    }
}
