package io.millrace.cli.apply.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.api.admin.DescribeLoginCall;
import io.millrace.api.admin.UserGroupsReport;
import io.millrace.api.connector.ConnectorComparison;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.api.table.TableNames;
import io.millrace.api.teams.TeamsReport;
import io.millrace.cli.apply.plan.ActualState;
import io.millrace.cli.apply.plan.ClusterTraits;
import io.millrace.cli.apply.plan.Prefixes;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.ConnectorSpec;
import io.millrace.cli.apply.plan.Section;
import io.millrace.cli.command.CliException;
import io.millrace.cli.report.AdminFacts;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.client.SuperUsers;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.protocol.operation.OperationType;
import io.millrace.registry.state.CompatibilityLevel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Reads the resources that files name, and all within some prefixes. What the user may not see becomes a gap. Used once. */
public final class ClusterStateReader {
    private final Admin admin;
    private final Resources wanted;
    private final Prefixes prefixes;
    private final Resources found = new Resources();
    private final List<String> gaps = new ArrayList<>();
    private final Map<Section, String> unsupported = new EnumMap<>(Section.class);
    private final Set<String> inactiveGroups = new HashSet<>();
    private final List<String> workers = new ArrayList<>();
    private final ClusterTraits.Connectors connectors = ClusterTraits.Connectors.empty();
    private ClusterTraits.Logins logins = ClusterTraits.Logins.UNKNOWN;

    private ClusterStateReader(Admin admin, Resources wanted, Prefixes prefixes) {
        this.admin = admin;
        this.wanted = wanted;
        this.prefixes = prefixes;
    }

    /**
     * Starts again if a broker restarts, or has not heard of a topic yet.
     *
     * @param login the user with whose password the clients log in
     */
    public static ActualState read(
            Admin admin, RegistryClient registry, Optional<String> login, Resources wanted, Prefixes prefixes) {
        var _ = await(admin.describeCluster().nodes()); // fails after --timeout if no broker answers
        return RequestRetries.call(() -> new ClusterStateReader(admin, wanted, prefixes).read(registry, login));
    }

    private ActualState read(RegistryClient registry, Optional<String> login) {
        if (lacksController()) {
            throw CliException.failed(
                    "The cluster has no controller, so its brokers may be out of date. Run 'millrace doctor'.");
        }
        Collection<Node> brokers = await(admin.describeCluster().nodes());
        if (brokers.isEmpty()) {
            throw new TimeoutException("the cluster lists no broker");
        }
        Map<String, String> brokerConfig = brokerConfig(brokers.iterator().next());
        readAcls();
        boolean mayLoseAccess = login.isPresent()
                && (prefixes.has(Section.ACLS)
                        || !wanted.acls().isEmpty()
                        || needs(Section.USER_GROUPS, wanted.userGroups()));
        if (mayLoseAccess
                || !wanted.acls().isEmpty()
                || needs(Section.USER_GROUPS, wanted.userGroups())
                || prefixes.has(Section.USERS)) {
            orGap("the groups of users", "Describe", this::readUserGroups);
        }
        if (needs(Section.USERS, wanted.users())) {
            orGap("the users", "Describe", () -> readUsers(login, !brokerConfig.isEmpty()));
        } else if (mayLoseAccess) {
            logins = logins(login, !brokerConfig.isEmpty(), Optional.empty());
        }
        if (needs(Section.QUOTAS, wanted.quotasIn(Section.QUOTAS))) {
            orGap("the quotas", "DescribeConfigs", () -> found.quotas().putAll(new ResourceReader(admin).quotas()));
        }
        if (needs(Section.LIMITS, wanted.quotasIn(Section.LIMITS))) {
            orGap("the limits", "DescribeConfigs", this::readLimits);
        }
        if (needs(Section.CONNECTORS, wanted.connectors()) || prefixes.has(Section.TABLES)) {
            orGap("the connectors", "Describe", this::readConnectors);
        }
        if (prefixes.has(Section.TOPICS)) {
            readTopicsOfConnectors();
        }
        var topics = new TopicStateReader(admin, wanted, prefixes, found, gaps, new HashMap<>());
        boolean hidesQueues = !topics.readQueues();
        List<String> foreignTopics = topics.readTopics();
        Map<String, CompatibilityLevel> levels = new HashMap<>();
        if (needs(Section.SCHEMAS, wanted.subjects())
                && !new SubjectStateReader(registry, wanted, prefixes, found, gaps).read(levels)) {
            unsupported.put(
                    Section.SCHEMAS, "The cluster has no schema registry. Name an external one with --registry.");
        }
        boolean isOpen = !wanted.acls().isEmpty()
                && found.acls().isEmpty()
                && gaps.isEmpty()
                && !brokerConfig.isEmpty()
                && !unsupported.containsKey(Section.ACLS)
                && SuperUsers.areMissing(admin);
        var traits = new ClusterTraits(
                brokers.size(),
                brokerConfig,
                topics.inherited(),
                unsupported,
                isOpen,
                hidesQueues,
                inactiveGroups,
                levels,
                workers,
                connectors,
                logins);
        return new ActualState(found, traits, gaps, foreignTopics);
    }

    private boolean lacksController() {
        try {
            return await(admin.describeMetadataQuorum().quorumInfo()).leaderId() < 0;
        } catch (AuthorizationException | UnsupportedVersionException cannotAsk) {
            return false;
        }
    }

    private boolean needs(Section section, Map<?, ?> named) {
        return !named.isEmpty() || prefixes.has(section);
    }

    private void orGap(String subject, String permission, Runnable read) {
        try {
            read.run();
        } catch (AuthorizationException e) {
            gaps.add("You may not read " + subject + ". That needs " + permission + " on the cluster.");
        }
    }

    private Map<String, String> brokerConfig(Node broker) {
        try {
            return AdminFacts.values(new ResourceReader(admin).brokerConfig(broker.id()));
        } catch (AuthorizationException asMemberOfATeam) {
            return Map.of();
        }
    }

    /** They also tell which topics may be hidden from the user, so they are read whenever that is allowed. */
    private void readAcls() {
        try {
            found.acls().addAll(new ResourceReader(admin).acls());
        } catch (SecurityDisabledException | UnsupportedVersionException e) {
            unsupported.put(Section.ACLS, "The cluster takes no ACLs: " + e.getMessage());
        } catch (AuthorizationException e) {
            if (!wanted.acls().isEmpty() || prefixes.has(Section.ACLS)) {
                gaps.add("You may not read the ACLs. That needs Describe on the cluster.");
            }
        }
    }

    private void readUsers(Optional<String> login, boolean mayReadConfig) {
        try {
            Optional<String> uncompared = new UserStateReader(admin, wanted, found).read();
            logins = logins(login, mayReadConfig, uncompared);
        } catch (UnsupportedVersionException e) {
            unsupported.put(Section.USERS, "The cluster stores no users: " + e.getMessage());
        }
    }

    private ClusterTraits.Logins logins(Optional<String> own, boolean mayReadConfig, Optional<String> uncompared) {
        String host = own.flatMap(
                        _ -> ClusterAdmin.operations(admin).find(DescribeLoginCall.TYPE, new OperationType.Empty()))
                .map(DescribeLoginCall.Login::host)
                .orElse(ClusterTraits.Logins.ANY_HOST);
        return new ClusterTraits.Logins(own, host, mayReadConfig ? SuperUsers.of(admin) : Set.of(), uncompared);
    }

    private void readUserGroups() {
        UserGroupsReport report = UserGroupsReport.of(ClusterAdmin.operations(admin));
        if (!report.isSupported()) {
            unsupported.put(
                    Section.USER_GROUPS,
                    "The cluster has no groups of users. It is Apache Kafka, or an older Millrace.");
        }
        inactiveGroups.addAll(report.inactive());
        report.byUser()
                .forEach((user, groups) -> groups.forEach(group -> found.userGroups()
                        .computeIfAbsent(group, _ -> new TreeSet<>())
                        .add(user)));
    }

    private void readLimits() {
        var limits = new ResourceReader(admin).limits();
        found.quotas().putAll(limits);
        if (limits.isEmpty()
                && !wanted.quotasIn(Section.LIMITS).isEmpty()
                && ClusterAdmin.operations(admin)
                        .find(TeamsReport.TYPE, new TeamsReport.Request("", true))
                        .isEmpty()) {
            unsupported.put(
                    Section.LIMITS,
                    "The cluster has no limits for prefixes. It is Apache Kafka, or an older Millrace.");
        }
    }

    private void readConnectors() {
        Optional<ConnectorList> list =
                ClusterAdmin.operations(admin).find(ConnectorList.TYPE, new OperationType.Empty());
        if (list.isEmpty()) {
            for (Section section : List.of(Section.CONNECTORS, Section.TABLES)) {
                unsupported.put(
                        section, "The cluster does not manage connectors. It is Apache Kafka, or an older Millrace.");
            }
            return;
        }
        workers.addAll(list.get().activeWorkers());
        Map<String, List<ConnectorList.Row>> byName = list.get().rows().stream()
                .collect(Collectors.groupingBy(row -> row.connector().name(), TreeMap::new, Collectors.toList()));
        byName.forEach((name, rows) -> {
            boolean mayBeTable = prefixes.of(Section.TABLES).stream()
                    .map(TableNames::connector)
                    .anyMatch(name::startsWith);
            if (wanted.connectors().containsKey(name) || prefixes.covers(Section.CONNECTORS, name) || mayBeTable) {
                addConnector(name, rows);
            }
        });
    }

    private void addConnector(String name, List<ConnectorList.Row> rows) {
        Optional<String> chosen =
                Optional.ofNullable(wanted.connectors().get(name)).flatMap(ConnectorSpec::workers);
        Optional<ConnectorList.Row> row = rows.stream()
                .filter(each -> rows.size() == 1 || chosen.equals(Optional.of(each.workers())))
                .findFirst();
        if (row.isEmpty()) {
            gaps.add("Several groups of workers have a connector " + name
                    + ". A file can describe one of them, with the field 'workers'.");
        } else if (row.get().connector().config().isEmpty()) {
            gaps.add("You may not read the connector " + name + ". That needs DescribeConfigs on the cluster.");
        } else {
            Map<String, String> config = new TreeMap<>(row.get().connector().config());
            config.remove("name");
            compareHidden(row.get().workers(), name, config);
            found.connectors().put(name, new ConnectorSpec(Optional.of(row.get().workers()), config));
            ConnectorVerdict verdict = row.get().verdict();
            if (verdict.hasProblem()) {
                connectors
                        .problems()
                        .put(name, '(' + verdict.state() + "): " + verdict.problem() + ' ' + verdict.action());
            }
        }
    }

    /** Puts the values of the files in the place of the hidden ones that are the same. */
    private void compareHidden(String group, String name, Map<String, String> shown) {
        ConnectorSpec spec = wanted.connectors().get(name);
        Map<String, String> asked = new TreeMap<>(spec == null ? Map.of() : spec.config());
        asked.entrySet().removeIf(setting -> {
            String old = shown.getOrDefault(setting.getKey(), "");
            return !old.contains(Password.HIDDEN) || old.equals(setting.getValue());
        });
        if (asked.isEmpty()) {
            return;
        }
        try {
            ClusterAdmin.operations(admin)
                    .call(ConnectorComparison.TYPE, new ConnectorComparison.Request(group, name, asked))
                    .differing()
                    .forEach(asked::remove);
            shown.putAll(asked);
        } catch (AuthorizationException e) {
            connectors.uncompared().put(name, "Comparing them needs Alter on the cluster.");
        } catch (UnsupportedVersionException | ResourceNotFoundException e) {
            connectors.uncompared().put(name, "Brokers and workers of Millrace 1.2 cannot compare them.");
        } catch (InvalidRequestException noWorker) {
            connectors.uncompared().put(name, noWorker.getMessage() + '.');
        }
    }

    private void readTopicsOfConnectors() {
        List<ConnectorList.Row> rows;
        try {
            rows = ConnectorList.find(ClusterAdmin.operations(admin));
        } catch (AuthorizationException asMemberOfATeam) {
            return; // a team must be able to prune its own topics, and has no connectors
        }
        for (ConnectorList.Row row : rows) {
            Predicate<String> used = new ConnectorSpec(
                            Optional.empty(), row.connector().config())
                    .topics()
                    .or(Set.copyOf(row.connector().topics())::contains);
            connectors.topics().merge(row.connector().name(), used, Predicate::or);
        }
    }
}
