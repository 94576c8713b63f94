package io.millrace.connect.supervision;

import io.millrace.api.connector.ConnectorReport;
import io.millrace.api.connector.ConnectorReport.Connector;
import io.millrace.api.connector.ConnectorReport.Part;
import io.millrace.api.connector.ConnectorReport.Skipped;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.connect.guard.ConnectorSecrets;
import io.millrace.connect.guard.SecretMask;
import io.millrace.connect.relay.WorkerCalls;
import io.millrace.connect.relay.WorkerTopics;
import io.millrace.system.UntrustedText;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.connect.runtime.AbstractStatus;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.RestartRequest;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.storage.StatusBackingStore;
import org.apache.kafka.connect.util.ConnectorTaskId;
import org.apache.kafka.connect.util.SinkUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks at all connectors once a second while this worker leads its group. Safe for any thread. */
public final class Supervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final long ROUND_MS = 1_000;
    private static final long REPORT_MS = 5_000;
    private static final long LAG_MS = 3_000;

    private record Followed(
            Map<String, String> config, SecretMask mask, ConnectorHistory history, OutdatedStatuses statuses) {}

    /** The observers of tasks, on all workers. */
    public record TaskMonitors(SourceMonitor sources, RunMonitor runs) {}

    private final Herder herder;
    private final WorkerConfig config;
    private final URI url;
    private final GroupObservations groups;
    private final SourceMonitor sources;
    private final RunMonitor runs;
    private final FailurePositions positions;
    private final ConnectorSecrets secrets;
    private final WorkerTopics topics;
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(
            2, Thread.ofPlatform().daemon().name("supervisor-", 0).factory());
    private volatile List<GroupObservations.Reader> readers = List.of();
    private volatile Map<String, Integer> restarts = Map.of();

    /** This and the following fields are guarded by this object. */
    private final Map<String, Followed> followed = new HashMap<>();

    private boolean leads;
    private List<?> reported = List.of();
    private long reportedMs;

    /** @param url that this worker advertises */
    public Supervisor(
            Herder herder,
            WorkerConfig config,
            URI url,
            GroupObservations groups,
            TaskMonitors monitors,
            ConnectorSecrets secrets,
            WorkerTopics topics) {
        this.herder = herder;
        this.config = config;
        this.url = url;
        this.groups = groups;
        this.sources = monitors.sources();
        this.runs = monitors.runs();
        this.positions = new FailurePositions(herder);
        this.secrets = secrets;
        this.topics = topics;
    }

    /** The first round is over when this returns. */
    public void start() {
        round();
        var _ = timer.scheduleWithFixedDelay(this::round, ROUND_MS, ROUND_MS, TimeUnit.MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(this::observeGroups, 0, LAG_MS, TimeUnit.MILLISECONDS);
    }

    /** Has its own thread, so that a broker that hangs delays no report. */
    private void observeGroups() {
        try {
            if (isLeader()) {
                groups.refresh(readers);
            }
        } catch (RuntimeException e) {
            LOG.warn("Cannot read the lag of the connectors, and will try again", e);
        }
    }

    public synchronized void round() {
        try {
            if (isLeader()) {
                superviseAll(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            } else {
                leads = false;
                followed.clear();
                restarts = Map.of();
            }
        } catch (RuntimeException e) {
            if (!timer.isShutdown()) {
                LOG.warn("Cannot report the connectors, and will try again: {}", e.toString());
            }
        }
    }

    /** The automatic restarts of each connector with its present configuration. Empty unless this worker leads. */
    public Map<String, Integer> restarts() {
        return restarts;
    }

    private boolean isLeader() {
        Metrics metrics = herder.connectMetrics().metrics();
        KafkaMetric leader = metrics.metric(metrics.metricName("leader-name", "connect-worker-rebalance-metrics"));
        return leader != null && url.toString().equals(leader.metricValue());
    }

    private void superviseAll(long nowMs) {
        List<Connector> connectors = new ArrayList<>();
        List<GroupObservations.Reader> reading = new ArrayList<>();
        Set<String> names = new TreeSet<>(herder.connectors());
        followed.keySet().retainAll(names);
        for (String name : names) {
            ConnectorInfo info = herder.connectorInfo(name);
            if (info != null) {
                Connector connector = supervise(info, nowMs);
                connectors.add(connector);
                if (!connector.consumerGroup().isEmpty()) {
                    reading.add(new GroupObservations.Reader(
                            connector.consumerGroup(),
                            topicsOf(connector.config()),
                            !consumerSetting(connector.config(), "auto.offset.reset", "earliest")
                                    .equals("earliest")));
                }
            }
        }
        readers = reading;
        restarts = connectors.stream()
                .collect(Collectors.toUnmodifiableMap(
                        Connector::name, each -> each.history().restarts()));
        List<?> summary = connectors.stream()
                .map(each -> List.of(
                        each.name(),
                        each.config(),
                        each.parts().toList(),
                        each.lag(),
                        each.skipped(),
                        ConnectorVerdict.of(each, 0).state()))
                .toList();
        boolean isDue = !leads || !summary.equals(reported) || nowMs - reportedMs >= REPORT_MS;
        leads = true;
        if (isDue) {
            topics.report(config.groupId(), new ConnectorReport(WorkerCalls.workerId(url), connectors));
            reported = summary;
            reportedMs = nowMs;
        }
    }

    private Connector supervise(ConnectorInfo info, long nowMs) {
        String name = info.name();
        Map<String, String> settings = ConnectorSecrets.configOf(info);
        Followed known = follow(name, settings, nowMs);
        SecretMask mask = known.mask();
        StatusBackingStore statuses = herder.statusBackingStore();
        Part instance = part(0, statuses.get(name), known, nowMs);
        List<Part> tasks = info.tasks().stream()
                .map(task -> sources.refine(task, part(task.task(), statuses.get(task), known, nowMs)))
                .toList();
        String type = SubmittedQuery.isQuery(settings)
                ? SubmittedQuery.TYPE
                : SubmittedTable.isTable(settings)
                        ? SubmittedTable.TYPE
                        : info.type().toString();
        String group = consumerGroup(name, type, settings);
        GroupObservations.Progress progress = groups.of(group);
        if (known.history()
                .observe(
                        nowMs,
                        Stream.concat(Stream.of(instance), tasks.stream()).toList(),
                        progress.backlog(),
                        repeatableFailures(name, tasks))) {
            restart(name);
        }
        Map<String, String> shown = new TreeMap<>(settings);
        shown.replaceAll(mask::hide);
        return new Connector(
                name,
                type,
                shown,
                instance,
                tasks,
                group,
                progress.lag(),
                skipped(name, tasks),
                known.history().at(nowMs),
                List.copyOf(herder.connectorActiveTopics(name).topics()));
    }

    /** Starts a new history for a new configuration. */
    private Followed follow(String name, Map<String, String> settings, long nowMs) {
        Followed known = followed.get(name);
        if (known != null && known.config().equals(settings)) {
            return known;
        }
        OutdatedStatuses statuses = known == null ? new OutdatedStatuses() : known.statuses();
        statuses.noteChange(nowMs);
        var history = new ConnectorHistory(
                leads ? OptionalLong.of(nowMs) : OptionalLong.empty(), ConnectorVerdict.restartsAreOn(settings));
        var changed = new Followed(settings, secrets.mask(settings), history, statuses);
        followed.put(name, changed);
        return changed;
    }

    private Skipped skipped(String connector, List<Part> tasks) {
        return tasks.stream()
                .map(task -> runs.skipped(new ConnectorTaskId(connector, task.id()), task.worker()))
                .reduce(Skipped.NONE, Skipped::plus);
    }

    private List<ConnectorHistory.Repeatable> repeatableFailures(String connector, List<Part> tasks) {
        return tasks.stream()
                .filter(Part::hasFailed)
                .flatMap(task -> failureOf(new ConnectorTaskId(connector, task.id()), task).stream())
                .filter(TaskFailure::mayRepeat)
                .map(failure -> new ConnectorHistory.Repeatable(failure, positions.find(connector, failure.run())))
                .toList();
    }

    private Optional<TaskFailure> failureOf(ConnectorTaskId id, Part task) {
        String trace = Optional.ofNullable(herder.statusBackingStore().get(id))
                .map(AbstractStatus::trace)
                .orElse("");
        return runs.find(id, task.worker()).map(run -> TaskFailure.of(task.id(), run, task.error(), trace));
    }

    private Part part(int id, @Nullable AbstractStatus<?> status, Followed connector, long nowMs) {
        if (status == null) {
            return new Part(id, "UNASSIGNED", "", false, "");
        }
        if (connector.statuses().observe(nowMs, status)) {
            return new Part(id, "RESTARTING", status.workerId(), groups.mayBeMember(status.workerId()), "");
        }
        String error = ErrorSummary.of(connector.mask().scrub(Objects.toString(status.trace(), "")));
        return new Part(id, status.state().name(), status.workerId(), groups.mayBeMember(status.workerId()), error);
    }

    private String consumerGroup(String name, String type, Map<String, String> settings) {
        return switch (type) {
            case SubmittedQuery.TYPE -> settings.getOrDefault(SubmittedQuery.GROUP, "");
            case SubmittedTable.TYPE -> SubmittedTable.group(settings);
            case "sink" -> consumerSetting(settings, "group.id", SinkUtils.consumerGroupId(name));
            default -> "";
        };
    }

    private String consumerSetting(Map<String, String> settings, String key, String otherwise) {
        return settings.getOrDefault(
                "consumer.override." + key, Objects.toString(config.originals().get("consumer." + key), otherwise));
    }

    /** Empty for a query, whose settings name no topics. */
    private static Optional<Predicate<String>> topicsOf(Map<String, String> settings) {
        String list = settings.getOrDefault(SinkTask.TOPICS_CONFIG, "");
        if (!list.isBlank()) {
            return Optional.of(Stream.of(list.split(",", -1)).map(String::strip).collect(Collectors.toSet())::contains);
        }
        String regex = settings.getOrDefault(SinkTask.TOPICS_REGEX_CONFIG, "");
        return regex.isBlank() ? Optional.empty() : Optional.of(topic -> topic.matches(regex));
    }

    private void restart(String name) {
        LOG.info("Restarting the failed parts of the connector {}", UntrustedText.oneLine(name));
        herder.restartConnectorAndTasks(new RestartRequest(name, true, true), (failure, _) -> {
            if (failure != null) {
                LOG.warn("Cannot restart {}, and will try again: {}", UntrustedText.oneLine(name), failure.toString());
            }
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
