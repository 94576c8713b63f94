package io.millrace.cli.doctor;

import com.google.common.collect.Maps;
import io.millrace.api.admin.UserGroupsReport;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.RackRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.report.AdminFacts;
import io.millrace.client.AdminResponses;
import io.millrace.client.ResourceReader;
import io.millrace.client.SuperUsers;
import io.millrace.insight.verdict.CheckedReports;
import io.millrace.insight.verdict.ClusterFacts;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.security.acl.Principals;
import io.millrace.system.Amounts;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Checks the items of the production checklist that a client can see. It is an error if one lost broker stops the cluster, or if
 * access is not restricted. Anything that can be a deliberate choice is a warning or a hint.
 *
 * @param unusable brokers that do not answer, which earlier checks have reported
 */
record ProductionChecks(Diagnosis diagnosis, Admin admin, MetadataResponseData cluster, Set<Integer> unusable) {
    private static final int REPLICAS = 3;
    private static final long OPEN_FILES_MIN = 16_384;
    /** Machines of one type report slightly different amounts of memory. */
    private static final double HEAP_RATIO_MAX = 1.1;

    void run(ClusterFacts facts) {
        var reports = new CheckedReports(diagnosis, facts, _ -> true);
        diagnosis.check("machines", () -> machines(diagnosis, facts.brokers()));
        if (facts.brokers().stream().anyMatch(Node::hasRack)) {
            diagnosis.check("racks", () -> new RackLosses(diagnosis, facts).check());
            diagnosis.check(
                    "traffic between racks",
                    () -> RackTrafficCheck.run(diagnosis, reports.rows(Subject.RACKS, RackRow.class)));
        }
        diagnosis.check("processes", () -> processes(diagnosis, reports.rows(Subject.BROKERS, BrokerRow.class)));
        diagnosis.check("settings", this::settings);
        diagnosis.check("durability", this::durability);
        diagnosis.check("access", () -> access(diagnosis, SuperUsers.of(admin), new ResourceReader(admin).acls()));
        diagnosis.check("groups of users", this::userGroups);
        diagnosis.check("checklist", () -> {
            diagnosis.add(
                    Level.HINT,
                    "Not checked: automatic restarts, retention, backups, secrets, firewalls, quotas, alerts and clients.",
                    "Go through these in docs/production.md.");
            return "";
        });
    }

    static String machines(Diagnosis diagnosis, Collection<Node> brokers) {
        if (brokers.size() < REPLICAS) {
            diagnosis.error(
                    "A cluster needs three brokers to survive the loss of one, but this has " + brokers.size() + '.',
                    "Start more brokers with --join.");
        } else if (brokers.size() == REPLICAS) {
            diagnosis.add(
                    Level.HINT,
                    "With three brokers, none is left to rebuild the third replicas of a lost one.",
                    "Start a fourth broker, or replace a lost one yourself.");
        }
        diagnosis.addForBrokers(
                Level.WARNING,
                "Brokers that advertise the same host as another one",
                brokers.stream()
                        .filter(node -> brokers.stream()
                                .anyMatch(other ->
                                        other.id() != node.id() && other.host().equals(node.host())))
                        .map(Node::id),
                "Unless that host is a proxy, they fail together. Run each broker on its own machine.");
        if (brokers.stream().anyMatch(Node::hasRack)) {
            diagnosis.addForBrokers(
                    Level.WARNING,
                    "Brokers without a rack, although others have one",
                    brokers.stream().filter(node -> !node.hasRack()).map(Node::id),
                    "Restart them with broker.rack.");
        }
        return brokers.size() + " brokers advertise different hosts.";
    }

    static String processes(Diagnosis diagnosis, List<BrokerRow> rows) {
        diagnosis.addForAny(
                Level.ERROR,
                "Listeners that lack TLS or a login",
                rows.stream()
                        .filter(row -> !row.insecureListeners().isEmpty())
                        .map(row -> row.insecureListeners() + " of broker " + row.broker()),
                "Use SASL_SSL, or SSL with ssl.client.auth=required. See docs/security.md.");
        LongSummaryStatistics heaps =
                rows.stream().mapToLong(BrokerRow::heapBytes).summaryStatistics();
        if ((double) heaps.getMax() > HEAP_RATIO_MAX * (double) heaps.getMin()) {
            diagnosis.warning(
                    "The heaps of the brokers range from " + Amounts.bytes((double) heaps.getMin()) + " to "
                            + Amounts.bytes((double) heaps.getMax()) + '.',
                    "Give all brokers the same memory, so that each can take over from any other.");
        }
        diagnosis.addForBrokers(
                Level.WARNING,
                "Brokers that may open fewer than " + OPEN_FILES_MIN + " files",
                rows.stream().filter(row -> row.openFilesMax() < OPEN_FILES_MIN).map(BrokerRow::broker),
                "Each connection needs one. Raise 'ulimit -n', or LimitNOFILE under systemd.");
        return "Every listener requires TLS and a login. The heaps are alike, and enough files can be opened.";
    }

    private String settings() {
        diagnosis.addForBrokers(Level.SKIPPED, "Brokers that do not answer", unusable.stream(), "");
        Map<String, Config> brokers = brokerConfigs();
        recommend(brokers, BrokerConfigs.AUTO_CREATE_TOPICS_ENABLE, "false", "create a topic for a misspelled name");
        recommend(brokers, TopicConfigs.DURABILITY, "disk", "acknowledge records before they are on disk");
        recommend(brokers, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false", "allow unclean elections");
        warnOfBrokers(
                brokers,
                config -> value(config, "allow.everyone.if.no.acl.found").equals("true"),
                "Brokers that give every user access to resources without ACLs",
                "Add the ACLs, and restart the brokers without allow.everyone.if.no.acl.found.");
        warnOfBrokers(
                brokers,
                config -> value(config, "metrics.listen").isEmpty()
                        && value(config, "metrics.otlp.endpoint").isEmpty(),
                "Brokers that publish no metrics",
                "Restart them with --set metrics.listen=9464, and load the alert rules. For a Prometheus on another machine, set"
                        + " metrics.listen=HOST:9464 and metrics.insecure=true.");
        String quota = "remote.log.manager.copy.max.bytes.per.second";
        warnOfBrokers(
                brokers,
                config -> !value(config, "remote.storage.url").isEmpty()
                        && value(config, quota).equals(Long.toString(Long.MAX_VALUE)),
                "Brokers that upload to the object store without a quota",
                "Run 'millrace config set " + quota + "=BYTES'.");
        return "The running brokers publish metrics, and have the settings of the checklist.";
    }

    private Map<String, Config> brokerConfigs() {
        return configs(
                ConfigResource.Type.BROKER,
                cluster.brokers().stream()
                        .filter(broker -> !unusable.contains(broker.nodeId()))
                        .map(broker -> Integer.toString(broker.nodeId())));
    }

    private void recommend(Map<String, Config> brokers, String key, String value, String otherwise) {
        warnOfBrokers(
                brokers,
                config -> !value(config, key).equals(value),
                "Brokers that " + otherwise,
                "Run 'millrace config set " + key + '=' + value + "'.");
    }

    private String durability() {
        diagnosis.addForAny(
                Level.WARNING,
                "Topics with fewer than three replicas",
                cluster.topics().stream().filter(topic -> !isReplicated(topic)).map(MetadataResponseTopic::name),
                "Start more brokers. If a topic was created with a number of replicas, add some with 'millrace topic alter TOPIC --replication-factor 3'.");
        Map<String, Config> topics =
                configs(ConfigResource.Type.TOPIC, cluster.topics().stream().map(MetadataResponseTopic::name));
        warnOfTopics(
                topics,
                config -> value(config, TopicConfigs.DURABILITY).equals("memory"),
                "Topics that acknowledge records before they are on disk",
                "Run 'millrace config set durability=disk --topic TOPIC'.");
        topics.keySet().removeIf(name -> !isReplicated(cluster.topics().find(name)));
        warnOfTopics(
                topics,
                config -> AdminFacts.minInSync(config).value() < 2,
                "Topics with min.insync.replicas=1",
                "Run 'millrace config set min.insync.replicas=2', with --topic for a topic that sets the key itself.");
        return "With acks=all, every topic has a record on two disks before it is acknowledged.";
    }

    private static boolean isReplicated(MetadataResponseTopic topic) {
        return topic.partitions().stream()
                .allMatch(partition -> partition.replicaNodes().size() >= REPLICAS);
    }

    static String access(Diagnosis diagnosis, Set<String> superUsers, Collection<AclBinding> acls) {
        String addAcls = "Give each application a user and ACLs: 'millrace user create NAME', 'millrace acl add'.";
        if (acls.isEmpty() && superUsers.isEmpty()) {
            diagnosis.error("The cluster has no ACLs and no super users, so every client has full access.", addAcls);
        } else if (acls.isEmpty()) {
            diagnosis.warning("The cluster has no ACLs, so applications need the login of a super user.", addAcls);
        }
        if (superUsers.contains(KafkaPrincipal.ANONYMOUS.toString())) {
            diagnosis.error("Clients without a login are super users.", "Remove User:ANONYMOUS from super.users.");
        }
        diagnosis.addForAny(
                Level.WARNING,
                "Principals in ACLs or super.users that probably match no client",
                Stream.concat(
                                superUsers.stream(),
                                acls.stream().map(acl -> acl.entry().principal()))
                        .distinct()
                        .filter(principal -> Principals.warning(principal).isPresent()),
                "Names are no patterns. Name each user as User:NAME, or a group as Group:NAME.");
        return "ACLs are enforced.";
    }

    private String userGroups() {
        UserGroupsReport report = UserGroupsReport.of(AdminCommand.operations(admin));
        Collection<AclBinding> acls = new ResourceReader(admin).acls();
        Set<String> named = new HashSet<>(UserGroups.namedIn(acls));
        named.addAll(report.superGroups());
        var warnings = report.warnings();
        diagnosis.addForAny(
                Level.WARNING,
                "Groups in ACLs or super.users that match no client",
                named.stream()
                        .filter(group -> warnings.apply(group).isPresent())
                        .map(UserGroups::principal),
                "'millrace acl activate' shows the inactive ones. Others need members: 'millrace user groups'.");
        if (report.readsTokens() && acls.stream().anyMatch(ProductionChecks::deniesGroup)) {
            warnOfBrokers(
                    brokerConfigs(),
                    config ->
                            value(config, BrokerBearerTokenKeys.GROUPS_REQUIRED).equals("none"),
                    "Brokers on which a token without groups escapes the ACLs that deny a group",
                    "Set " + BrokerBearerTokenKeys.GROUPS_REQUIRED + " to all or people.");
        }
        return "";
    }

    private static boolean deniesGroup(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.DENY
                && UserGroups.name(acl.entry().principal()).isPresent();
    }

    private void warnOfBrokers(Map<String, Config> brokers, Predicate<Config> isWrong, String problem, String action) {
        diagnosis.addForBrokers(Level.WARNING, problem, names(brokers, isWrong).map(Integer::valueOf), action);
    }

    private void warnOfTopics(Map<String, Config> topics, Predicate<Config> isWrong, String problem, String action) {
        diagnosis.addForAny(Level.WARNING, problem, names(topics, isWrong), action);
    }

    private static Stream<String> names(Map<String, Config> configs, Predicate<Config> condition) {
        return configs.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(Map.Entry::getKey);
    }

    private Map<String, Config> configs(ConfigResource.Type type, Stream<String> names) {
        return new HashMap<>(Maps.transformValues(
                new ResourceReader(admin).requestConfigs(type, names.toList()), AdminResponses::await));
    }

    private static String value(Config config, String key) {
        return Optional.ofNullable(config.get(key)).map(ConfigEntry::value).orElse("");
    }
}
