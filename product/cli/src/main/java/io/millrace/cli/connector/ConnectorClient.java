package io.millrace.cli.connector;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorList.Row;
import io.millrace.api.connector.ConnectorOffsets;
import io.millrace.api.connector.ConnectorReport.Part;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.insight.change.NewNames;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Finds and changes connectors. For one run of a command. */
public final class ConnectorClient implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofSeconds(45);

    /** A task counts as running before its first record, at which many fail. */
    private static final Duration FIRST_RECORDS = Duration.ofSeconds(2);

    /** A sink gets its first records only after the first rebalance of its group, which brokers delay. */
    private static final Duration FIRST_REBALANCE = Duration.ofSeconds(5);

    private static final long POLL_MS = 200;
    private static final String NOT_WORKING = "is saved, but does not work";

    private final ClusterAdmin admin;
    private final ClusterAdmin patient;
    private final @Nullable String workers;

    /** @param workers the group that the user has named */
    public ConnectorClient(ClientOptions client, @Nullable String workers) {
        Map<String, Object> properties = client.withUserProperties(client.connect());
        Map<String, Object> forChanges = new HashMap<>(properties);
        int timeoutMs = client.timeoutMs() + Math.toIntExact(ConnectorChange.TIMEOUT.toMillis());
        forChanges.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, timeoutMs);
        forChanges.put(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, timeoutMs);
        this.admin = new ClusterAdmin(properties);
        this.patient = new ClusterAdmin(forChanges);
        this.workers = workers;
    }

    ConnectorList list() {
        ConnectorList all = ConnectorList.of(admin);
        return workers == null
                ? all
                : new ConnectorList(
                        all.rows().stream()
                                .filter(row -> row.workers().equals(workers))
                                .toList(),
                        all.activeWorkers().stream().filter(workers::equals).toList());
    }

    public Optional<Row> find(String name) {
        List<Row> found = list().rows().stream()
                .filter(row -> row.connector().name().equals(name))
                .toList();
        if (found.size() > 1) {
            throw ambiguous(found.stream().map(Row::workers).toList());
        }
        return found.stream().findFirst();
    }

    Row require(String name) {
        return find(name)
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "Connector '" + name
                                + "' does not exist. List the connectors with 'millrace connector list'."));
    }

    private static CliException ambiguous(List<String> groups) {
        return CliException.usage(
                "There are several groups of workers: " + String.join(", ", groups) + ". Choose one with --workers.");
    }

    /**
     * Creates or replaces a connector, and returns it when it runs, or has stopped starting.
     *
     * @throws CliException if it has a problem then
     */
    public Row put(String name, Map<String, String> config, boolean mayReplace) {
        Optional<Row> existing = find(name);
        if (existing.isPresent() && !mayReplace) {
            throw CliException.failed("Connector '" + name + "' exists. Add --replace to change its configuration.");
        }
        InvalidChangeException.requireNone(NewNames.plainRefusal(name).filter(_ -> existing.isEmpty()));
        String group = existing.map(Row::workers).orElseGet(this::onlyActiveGroup);
        change(new ConnectorChange(group, name, mayReplace ? ConnectorChange.REPLACE : ConnectorChange.CREATE, config));
        return awaitStart(name, Set.of(ConnectorVerdict.STARTING), NOT_WORKING);
    }

    /** Returns the connector when it has left these states. Fails with the outcome if it has a problem then. */
    Row awaitStart(String name, Set<String> before, String outcome) {
        Row row = awaitRow(name, each -> !before.contains(each.verdict().state()) && !runsAfterFailure(each), WAIT_MAX);
        long runningMs = row.connector().history().unchangedMs();
        Predicate<Row> hasEnded = each -> !each.verdict().state().equals(ConnectorVerdict.RUNNING);
        if (runningMs < FIRST_RECORDS.toMillis()) {
            row = awaitRow(name, hasEnded, FIRST_RECORDS);
        }
        if (row.connector().type().equals("sink")
                && runningMs < FIRST_RECORDS.plus(FIRST_REBALANCE).toMillis()) {
            row = awaitRow(name, hasEnded.or(each -> each.connector().lag() == 0), FIRST_REBALANCE);
        }
        return requireNoProblem(row, outcome);
    }

    /** Such a connector still counts as failed for a while. */
    private static boolean runsAfterFailure(Row row) {
        return row.verdict().state().equals(ConnectorVerdict.FAILED)
                && row.connector().parts().noneMatch(Part::hasFailed);
    }

    /** Returns a running connector when it has created a topic, so that the next command can read that. */
    public Row awaitOutput(String name, String topic) {
        return requireNoProblem(
                await(name, state -> !state.equals(ConnectorVerdict.RUNNING) || !isMissing(topic)), NOT_WORKING);
    }

    /** False also if the user may not know. */
    private boolean isMissing(String topic) {
        try {
            AdminResponses.await(admin.describeTopics(List.of(topic)).allTopicNames());
            return false;
        } catch (UnknownTopicOrPartitionException | TopicAuthorizationException e) {
            return e instanceof UnknownTopicOrPartitionException;
        }
    }

    private static Row requireNoProblem(Row row, String outcome) {
        if (row.verdict().hasProblem()) {
            throw CliException.failed("Connector '" + row.connector().name() + "' " + outcome + " ("
                    + row.verdict().state() + "): " + row.verdict().problem() + '\n'
                    + row.verdict().action());
        }
        return row;
    }

    private String onlyActiveGroup() {
        List<String> active = list().activeWorkers();
        if (active.isEmpty()) {
            throw CliException.failed("No worker " + (workers == null ? "" : "of the group " + workers + ' ')
                    + "is running. Start one with 'millrace connect'.");
        }
        if (active.size() > 1) {
            throw ambiguous(active);
        }
        return active.getFirst();
    }

    public void change(ConnectorChange change) {
        try {
            patient.call(ConnectorChange.TYPE, change);
        } catch (InvalidConfigurationException e) {
            if (e instanceof AuthorizationException
                    || e instanceof AuthenticationException
                    || e instanceof UnsupportedVersionException) {
                throw e;
            }
            throw CliException.usage(explain(String.valueOf(e.getMessage())), e);
        }
    }

    ConnectorOffsets offsets(Row row) {
        return patient.call(
                ConnectorOffsets.TYPE,
                new ConnectorOffsets.Request(row.workers(), row.connector().name()));
    }

    /** Leaves out Kafka Connect's advice on its REST API, and its list of all plug-ins with their class loaders. */
    static String explain(String refusal) {
        Matcher missing = Pattern.compile("which name matches (.*?), available connectors are")
                .matcher(refusal);
        if (missing.find()) {
            List<String> available = Pattern.compile("name='([^']+)'")
                    .matcher(refusal)
                    .results()
                    .map(match -> match.group(1))
                    .distinct()
                    .toList();
            return "The worker has no connector class " + missing.group(1)
                    + ". Install it with 'millrace connect plugin add ARCHIVE',"
                    + " and restart the workers. They have: " + String.join(", ", available) + '.';
        }
        return refusal.replaceFirst(
                        "^Connector configuration is invalid and contains the following \\d+ error\\(s\\):\\s*",
                        "The worker refuses it: ")
                .replaceFirst("(?s)\\s*You can also find the above list.*", "");
    }

    /** Returns the connector when its state fits, or else after a limited time. */
    Row await(String name, Predicate<String> state) {
        return awaitRow(name, row -> state.test(row.verdict().state()), WAIT_MAX);
    }

    private Row awaitRow(String name, Predicate<Row> fits, Duration limit) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        Optional<Row> row = find(name);
        while (row.filter(fits).isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            Utils.sleep(POLL_MS);
            row = find(name);
        }
        return row.orElseGet(() -> require(name));
    }

    @Override
    public void close() {
        try (admin) {
            patient.close();
        }
    }
}
