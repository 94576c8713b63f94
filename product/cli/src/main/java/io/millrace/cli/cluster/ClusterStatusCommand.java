package io.millrace.cli.cluster;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.OutageRow;
import io.millrace.cli.cluster.ClusterDescription.Broker;
import io.millrace.cli.cluster.ClusterDescription.QuorumRole;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.ActivityClient;
import io.millrace.client.ClusterName;
import io.millrace.client.SuperUsers;
import io.millrace.server.ProgramVersion;
import io.millrace.system.Amounts;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code millrace cluster status}. */
@Command(name = "status", header = "Show the brokers, and partitions with problems.", description = """
    STATE is one of:
      running   The broker serves clients.
      cordoned  It serves clients but gets no new replicas, see 'cluster drain'.
      fenced    It has stopped, or the controller does not receive its heartbeats.
      pending   It was added, but the other brokers have not reached it yet.

    LEVEL is the newest feature level that the broker's program supports.
    VERSION is the version and commit of that program.
    METADATA is the broker's role in the metadata quorum: leader, voter or observer.
    The quorum needs a majority of its leader and voters.\
    """, footer = """
        Examples:
          millrace cluster status
          millrace cluster status --json\
        """)
final class ClusterStatusCommand extends AdminCommand {
    /** Short, so that a broker that hangs does not delay the status. */
    private static final int LEVELS_TIMEOUT_MS = 3_000;

    @Override
    protected void run(Admin admin) {
        ClusterDescription cluster = ClusterDescription.of(admin);
        List<Node> nodes = cluster.brokers().stream().map(Broker::node).toList();
        FeatureLevels levels = FeatureLevels.of(admin, nodes, LEVELS_TIMEOUT_MS);
        List<Integer> silent = silent(cluster, levels);
        List<Node> answering =
                nodes.stream().filter(node -> !silent.contains(node.id())).toList();
        Set<Integer> cordoned = cordoned(admin, answering);
        Optional<String> name = answering.stream()
                .filter(node -> !node.isFenced())
                .findFirst()
                .flatMap(node -> ClusterName.at(admin, node.id()));
        List<OutageRow> repairs = repairs(admin);
        Map<Integer, ProgramVersion> versions = versions(admin);
        if (json) {
            printJson(toJson(name, cluster, levels, versions, cordoned, repairs));
        } else {
            print(heading(name, cluster, levels)
                    + text(cluster, levels, versions, cordoned)
                    + repairs.stream().map(row -> row.finding() + ".\n").collect(Collectors.joining())
                    + (silent.isEmpty() ? access(admin) : ""));
        }
    }

    /** Brokers that are not fenced, but do not respond. Without a quorum, nobody fences a broker that has stopped. */
    private static List<Integer> silent(ClusterDescription cluster, FeatureLevels levels) {
        return cluster.brokers().stream()
                .map(Broker::node)
                .filter(node -> !node.isFenced() && !levels.supported().containsKey(node.id()))
                .map(Node::id)
                .toList();
    }

    /** Brokers in maintenance, and repairs. Apache Kafka has neither. */
    private static List<OutageRow> repairs(Admin admin) {
        return ActivityClient.rows(admin, Subject.REPAIR, "", OutageRow.class)
                .filter(row -> !row.kind().equals(OutageRow.HINT))
                .toList();
    }

    /** Empty for Apache Kafka. */
    private static Map<Integer, ProgramVersion> versions(Admin admin) {
        return ActivityClient.rows(admin, Subject.BROKERS, "", BrokerRow.class)
                .collect(Collectors.toMap(BrokerRow::broker, row -> new ProgramVersion(row.version(), row.commit())));
    }

    /** Says so if ACLs restrict nobody yet. A user who may not see the ACLs is restricted. */
    static String access(Admin admin) {
        try {
            return SuperUsers.areMissing(admin)
                    ? "Every client that can log in has full access: there are no ACLs yet ('millrace acl add').\n"
                    : "";
        } catch (AuthorizationException | UnsupportedVersionException | SecurityDisabledException e) {
            return "";
        }
    }

    private static Set<Integer> cordoned(Admin admin, List<Node> nodes) {
        var directories = ClusterLayout.logDirectories(admin, nodes);
        return directories.keySet().stream()
                .filter(id -> ClusterLayout.isCordoned(directories.get(id)))
                .collect(Collectors.toSet());
    }

    private static String heading(Optional<String> name, ClusterDescription cluster, FeatureLevels levels) {
        return "Cluster "
                + name.map(each -> each + " (" + cluster.clusterId() + ')').orElse(cluster.clusterId())
                + ", feature level " + levels.cluster() + "\n\n";
    }

    static String text(
            ClusterDescription cluster,
            FeatureLevels levels,
            Map<Integer, ProgramVersion> versions,
            Set<Integer> cordoned) {
        var table =
                new Table("BROKER", "ADDRESS", "RACK", "STATE", "LEVEL", "LEADERS", "REPLICAS", "METADATA", "VERSION");
        for (Broker broker : cluster.brokers()) {
            int id = broker.node().id();
            ProgramVersion program = versions.get(id);
            table.row(
                    id,
                    broker.address(),
                    broker.node().rack(),
                    cordoned.contains(id) ? "cordoned" : state(broker),
                    levels.supported().get(id),
                    broker.leaders(),
                    broker.replicas().size(),
                    broker.role() == QuorumRole.NONE
                            ? null
                            : broker.role().name().toLowerCase(Locale.ROOT),
                    program == null ? null : program.text());
        }
        return table.text() + '\n' + partitionHealth(cluster, silent(cluster, levels)) + upgradeAdvice(cluster, levels);
    }

    private static String upgradeAdvice(ClusterDescription cluster, FeatureLevels levels) {
        return levels.canUpgrade()
                ? levels.support(cluster.brokers().stream().map(Broker::node).toList())
                        + " Enable it with: millrace cluster upgrade --yes\n"
                : levels.unfinishedUpgrade().map(advice -> advice + '\n').orElse("");
    }

    private static String state(Broker broker) {
        if (!broker.node().isFenced()) {
            return "running";
        }
        String since = since(broker);
        return (broker.role() == QuorumRole.NONE ? "pending" : "fenced") + (since == null ? "" : " since " + since);
    }

    /** The last heartbeat of a fenced broker. Null if the broker is running, or the controller does not know it. */
    private static @Nullable String since(Broker broker) {
        return broker.node().isFenced() && broker.lastHeartbeatMs() > 0
                ? Instant.ofEpochMilli(broker.lastHeartbeatMs())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString()
                : null;
    }

    private static String partitionHealth(ClusterDescription cluster, List<Integer> silent) {
        if (silent.isEmpty()
                && cluster.offline().isEmpty()
                && cluster.underReplicated().isEmpty()) {
            return "All partitions have a leader, and all replicas are in sync ("
                    + PartitionNames.count(cluster.partitions()) + ").\n";
        }
        return problem("Without a leader", cluster.offline())
                + problem("With replicas that are not in sync", cluster.underReplicated())
                + (silent.isEmpty()
                        ? ""
                        : "No response from " + Amounts.brokers(silent)
                                + ". The state of brokers and partitions may be out of date. Run 'millrace doctor'.\n");
    }

    private static String problem(String problem, List<TopicPartition> partitions) {
        return partitions.isEmpty() ? "" : problem + ": " + PartitionNames.summary(partitions) + ".\n";
    }

    private static Map<String, @Nullable Object> toJson(
            Optional<String> name,
            ClusterDescription cluster,
            FeatureLevels levels,
            Map<Integer, ProgramVersion> versions,
            Set<Integer> cordoned,
            List<OutageRow> repairs) {
        return JsonText.object(
                "clusterId",
                cluster.clusterId(),
                "clusterName",
                name.orElse(null),
                "level",
                levels.cluster(),
                "brokers",
                cluster.brokers().stream()
                        .map(broker -> toJson(
                                broker, levels, versions.get(broker.node().id()), cordoned))
                        .toList(),
                "partitions",
                cluster.partitions(),
                "withoutLeader",
                cluster.offline().stream().map(TopicPartition::toString).toList(),
                "notInSync",
                cluster.underReplicated().stream().map(TopicPartition::toString).toList(),
                "notResponding",
                silent(cluster, levels),
                "maintenance",
                repairs.stream()
                        .filter(row -> row.kind().equals(OutageRow.MAINTENANCE))
                        .map(OutageRow::broker)
                        .toList(),
                "demoted",
                repairs.stream()
                        .filter(row -> row.kind().equals(OutageRow.SLOW))
                        .map(OutageRow::broker)
                        .toList(),
                "repairs",
                repairs.stream()
                        .filter(row -> row.kind().equals(OutageRow.OUTAGE))
                        .map(row -> JsonText.object("broker", row.broker(), "state", row.state()))
                        .toList());
    }

    private static Map<String, @Nullable Object> toJson(
            Broker broker, FeatureLevels levels, @Nullable ProgramVersion program, Set<Integer> cordoned) {
        Integer level = levels.supported().get(broker.node().id());
        return JsonText.object(
                "id",
                broker.node().id(),
                "address",
                broker.address(),
                "rack",
                broker.node().rack(),
                "state",
                jsonState(broker),
                "cordoned",
                cordoned.contains(broker.node().id()),
                "since",
                since(broker),
                "level",
                level == null ? "-" : level.toString(),
                "leads",
                broker.leaders(),
                "replicas",
                broker.replicas().size(),
                "metadata",
                jsonRole(broker.role()),
                "version",
                program == null ? null : program.version(),
                "commit",
                program == null || program.commit().isEmpty() ? null : program.commit());
    }

    /** Scripts compare these values, so they stay although the table uses other words. */
    private static String jsonState(Broker broker) {
        if (!broker.node().isFenced()) {
            return "serves";
        }
        return broker.role() == QuorumRole.NONE ? "awaited" : "away";
    }

    /** See {@link #jsonState}. */
    private static String jsonRole(QuorumRole role) {
        return switch (role) {
            case LEADER -> "leads";
            case VOTER -> "votes";
            case OBSERVER -> "listens";
            case NONE -> "-";
        };
    }
}
