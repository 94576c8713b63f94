package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.client.ResourceReader;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;

/** {@code millrace cluster add}. A broker joins when it starts, so this only prints the command that starts it. */
@Command(name = "add", header = "Print the command that adds a broker to the cluster.", footer = """
    Examples:
      millrace cluster add
      eval "$(millrace cluster add --json | jq -r .command)" \\
        --data /srv/millrace --listen 10.0.0.5:9092\
    """)
final class ClusterAddCommand extends AdminCommand {
    /** Several, so that the command works while one of them is down. */
    private static final int MAX_ADDRESSES = 3;

    @Override
    protected void run(Admin admin) {
        Collection<Node> brokers = await(admin.describeCluster().nodes());
        try {
            Config config = new ResourceReader(admin)
                    .brokerConfig(brokers.iterator().next().id());
            List<QuorumInfo.Node> voters = runningVotersFirst(admin, brokers);
            printCommand(
                    voters.stream().map(ClusterAddCommand::atFirstListener).toList(),
                    NewListeners.of(voters.getFirst().endpoints(), config),
                    SecuritySettings.of(config));
        } catch (ClusterAuthorizationException _) {
            printCommand(
                    brokers, new NewListeners(List.of(client.securityProtocol().name()), ""), SecuritySettings.UNKNOWN);
        }
    }

    /** Only the description of the quorum has the addresses of other listeners than the one that this command has asked. */
    private static List<QuorumInfo.Node> runningVotersFirst(Admin admin, Collection<Node> running) {
        Set<Integer> ids = running.stream().map(Node::id).collect(Collectors.toSet());
        return await(admin.describeMetadataQuorum().quorumInfo()).nodes().values().stream()
                .sorted(Comparator.comparing((QuorumInfo.Node voter) -> !ids.contains(voter.nodeId()))
                        .thenComparingInt(QuorumInfo.Node::nodeId))
                .toList();
    }

    private static Node atFirstListener(QuorumInfo.Node voter) {
        RaftVoterEndpoint first = voter.endpoints().getFirst();
        return new Node(voter.nodeId(), first.host(), first.port());
    }

    private void printCommand(Collection<Node> brokers, NewListeners listeners, SecuritySettings settings) {
        boolean tls = listeners.beginsWithTls();
        String command = startCommand(brokers, tls) + listeners.options() + settings.options();
        printTextOrJson(
                instructions(command, brokers, tls, listeners) + settings.notes(), JsonText.object("command", command));
        if (json) {
            settings.notes().lines().forEach(this::warn);
        }
    }

    /** The command without data directory and address, which depend on the new machine. */
    static String startCommand(Collection<Node> brokers, boolean tls) {
        String addresses = brokers.stream()
                .limit(MAX_ADDRESSES)
                .map(broker -> Utils.formatAddress(broker.host(), broker.port()))
                .collect(Collectors.joining(","));
        String insecure = isOnlyLoopback(brokers) ? "" : " --insecure";
        return "millrace start --join " + addresses + (tls ? " --join-key-file join.key" : insecure);
    }

    static String instructions(String command, Collection<Node> brokers, boolean tls, NewListeners listeners) {
        boolean loopback = isOnlyLoopback(brokers);
        String where = loopback
                ? "The brokers accept connections from this machine only. Run here, with another data directory and"
                        + " port:"
                : "Run on the new machine, with an address that the other brokers can reach:";
        return where + "\n\n  " + command + " --data DIR --listen "
                + listeners.addresses(loopback ? "127.0.0.1" : "HOST") + "\n\n"
                + (tls
                        ? "join.key is a copy of meta/cluster.key in the data directory of another broker.\n"
                        : "If the cluster has ACLs, add --join-key-file FILE with a copy of meta/broker.key of another broker.\n")
                + "The broker gets its id from the cluster. 'millrace cluster status' shows when it is running.\n";
    }

    private static boolean isOnlyLoopback(Collection<Node> brokers) {
        return brokers.stream()
                .map(Node::host)
                .allMatch(host -> host.startsWith("127.") || host.equals("localhost") || host.equals("::1"));
    }
}
