package io.millrace.cli.migration;

import io.millrace.api.standby.FailoverCalls.Description;
import io.millrace.api.standby.FailoverCalls.Listener;
import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.RequestRetries;
import io.millrace.protocol.operation.OperationType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Lets the brokers of both clusters try the settings of a link before it is stored. The command's own connections prove nothing about
 * theirs: in two Kubernetes clusters, for example, the same name leads to different brokers. Each broker uses both settings, because it is
 * also a client of its own cluster.
 */
final class LinkProof {
    private final End standby;
    private final End primary;
    private boolean hasOlderBrokers;

    /** @param settings with which the command has reached the cluster */
    record End(ClusterAdmin admin, String clusterId, Map<String, String> settings) {}

    private LinkProof(End standby, End primary) {
        this.standby = standby;
        this.primary = primary;
    }

    /**
     * Returns the settings with which the primary reaches the standby. They have the command's listener if that works, and otherwise
     * another one with the same protocol.
     *
     * @throws CliException if either cluster could not follow the other
     */
    static Map<String, String> wayBack(End standby, End primary, Consumer<String> warning) {
        var proof = new LinkProof(standby, primary);
        proof.problem(standby, primary, primary.settings()).ifPresent(problem -> {
            throw CliException.failed("This cluster cannot reach the primary. " + problem
                    + " Give --from a listener whose advertised addresses work from here. Nothing was changed.");
        });
        Map<String, String> settings = proof.selectListener();
        if (proof.hasOlderBrokers) {
            warning.accept(
                    "Brokers of version 1.2 cannot try the link. Run this command again when both clusters are upgraded.");
        }
        return settings;
    }

    /**
     * Returns the settings of this command if the standby no longer accepts the login that its link has for it, and otherwise none. Without the
     * primary, nothing else can replace that login.
     *
     * @throws CliException if the brokers cannot use the settings of this command either
     */
    static Map<String, String> newOwnLogin(
            ClusterAdmin standby, Map<String, Object> properties, Consumer<String> warning) {
        String refusal = standby.find(ProbeClusterCall.OWN_LOGIN, new OperationType.Empty())
                .map(result -> Table.printable(result.problem()))
                .orElse("");
        if (refusal.isEmpty()) {
            return Map.of();
        }
        DescribeClusterResult cluster = standby.describeCluster();
        Map<String, String> settings = PortableSettings.of(properties, AdminResponses.await(cluster.nodes()));
        String problem;
        try {
            problem = standby.call(
                            ProbeClusterCall.TYPE,
                            new ProbeClusterCall.Request(settings, AdminResponses.await(cluster.clusterId())))
                    .problem();
        } catch (InvalidConfigurationException e) {
            problem = e.getMessage() + '.';
        }
        if (!problem.isEmpty()) {
            throw CliException.failed(
                    refusal + " The brokers cannot use the login of this command either. " + Table.printable(problem)
                            + " Run it as a super user with a password or a certificate, at a listener that the brokers reach. Nothing was changed.");
        }
        warning.accept(refusal
                + " A forced promotion uses the login of this command instead, which must be that of a super user.");
        return settings;
    }

    private Map<String, String> selectListener() {
        problem(primary, primary, primary.settings()).ifPresent(problem -> {
            throw noWayBack(List.of(problem), "Give --from a listener that the primary's own brokers reach, too.");
        });
        List<String> problems = new ArrayList<>();
        for (String addresses : listeners()) {
            Map<String, String> settings = new TreeMap<>(standby.settings());
            settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, addresses);
            Optional<String> problem =
                    problem(primary, standby, settings).or(() -> problem(standby, standby, settings));
            if (problem.isEmpty()) {
                return settings;
            }
            problems.add(problem.get());
        }
        throw noWayBack(
                problems,
                "Give this cluster a listener that the brokers of both clusters reach (in the Helm chart: external), and log in with its protocol.");
    }

    private static CliException noWayBack(List<String> problems, String advice) {
        return CliException.failed("After a switch, the primary could not follow this cluster.\n  "
                + String.join("\n  ", problems) + '\n' + advice
                + " To do without planned switches, add --one-way. Nothing was changed.");
    }

    private List<String> listeners() {
        String protocol = PairedClients.protocol(standby.settings());
        Stream<String> others = PairedClients.describe(standby.admin()).map(Description::listeners).stream()
                .flatMap(List::stream)
                .filter(listener -> listener.protocol().equals(protocol))
                .map(Listener::addresses);
        return Stream.concat(Stream.of(PairedClients.addresses(standby.settings())), others)
                .distinct()
                .toList();
    }

    /** Returns the first failure of a broker of one cluster to reach the other. It starts again if a broker stops meanwhile. */
    private Optional<String> problem(End from, End to, Map<String, String> settings) {
        var request = new ProbeClusterCall.Request(settings, to.clusterId());
        return RequestRetries.call(
                Duration.ofMillis(from.admin().clients().timeoutMs()),
                () -> AdminResponses.await(from.admin().describeCluster().nodes()).stream()
                        .sorted(Comparator.comparingInt(Node::id))
                        .flatMap(broker -> lastingProblem(from, broker, request).stream())
                        .findFirst());
    }

    /** Tries twice, because a probe has only seconds, which a busy broker can need for its first TLS connection. */
    private Optional<String> lastingProblem(End from, Node broker, ProbeClusterCall.Request request) {
        return problem(from, broker, request).flatMap(_ -> problem(from, broker, request));
    }

    private Optional<String> problem(End from, Node broker, ProbeClusterCall.Request request) {
        Optional<ProbeClusterCall.Result> result = from.admin().at(broker).find(ProbeClusterCall.TYPE, request);
        hasOlderBrokers |= result.isEmpty();
        return result.map(ProbeClusterCall.Result::problem)
                .filter(problem -> !problem.isEmpty())
                .map(problem -> "Broker " + broker.id() + " of "
                        + (from.equals(primary) ? "the primary" : "this cluster") + ": " + problem);
    }
}
