package io.millrace.connect.supervision;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.api.connector.ConnectorReport.Part;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.connect.guard.ConnectorSecrets;
import io.millrace.connect.relay.WorkerCalls;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.util.ConnectorTaskId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the source tasks of this worker that retry or cannot write, and tells the other workers. Kafka Connect keeps such tasks {@code RUNNING}.
 * Its status topic is not used for this, because a write there could replace the status of a task that has just failed. Safe for any thread.
 */
public final class SourceMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourceMonitor.class);
    private static final long ROUND_MS = 1_000;
    private static final long REPEAT_MS = 5_000;
    private static final String NOTICE_KEY = "sources";
    private static final String THREAD_PREFIX = "task-thread-";
    private static final String METRICS = "source-task-metrics";

    /** @param tasks those with a problem, by their ids */
    private record SourceNotice(String worker, Map<String, Part> tasks) {}

    private final Herder herder;
    private final String workerId;
    private final ConnectorSecrets secrets;
    private final WorkerCalls calls;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("source-monitor").factory());
    private final Map<String, Throwable> errorsByThread = new ConcurrentHashMap<>();
    private final Cache<String, SourceNotice> noticesByWorker = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(ConnectorVerdict.REPORT_AGE_MS_MAX))
            .build();

    /** By a metric, because each run of a task has new ones. This and the following fields belong to the timer. */
    private Map<KafkaMetric, SourceProgress> runs = new HashMap<>();

    private Map<String, Part> announced = Map.of();
    private long announcedMs;

    public SourceMonitor(Herder herder, String workerId, ConnectorSecrets secrets, WorkerCalls calls) {
        this.herder = herder;
        this.workerId = workerId;
        this.secrets = secrets;
        this.calls = calls;
    }

    public void start() {
        calls.listen(NOTICE_KEY, json -> {
            SourceNotice notice = RecordJson.read(SourceNotice.class, json);
            noticesByWorker.put(notice.worker(), notice);
        });
        var _ = timer.scheduleWithFixedDelay(this::round, ROUND_MS, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    /** Notes that Kafka Connect will repeat a poll. Must be called on the thread of the task. */
    public void pollFailed(Throwable error) {
        errorsByThread.put(Thread.currentThread().getName(), error);
    }

    /** Returns the task as its worker has described it, if that has found a problem. */
    Part refine(ConnectorTaskId id, Part task) {
        SourceNotice notice = noticesByWorker.getIfPresent(task.worker());
        return notice != null && task.runs() ? notice.tasks().getOrDefault(id.toString(), task) : task;
    }

    private void round() {
        try {
            long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            Map<String, Part> problems = findProblems(nowMs);
            if (!problems.equals(announced) || (!problems.isEmpty() && nowMs - announcedMs >= REPEAT_MS)) {
                calls.announce(NOTICE_KEY, RecordJson.write(new SourceNotice(workerId, problems)));
                announced = problems;
                announcedMs = nowMs;
            }
        } catch (RuntimeException e) {
            if (!timer.isShutdown()) {
                LOG.warn("Cannot report the sources of this worker, and will try again: {}", e.toString());
            }
        }
    }

    private Map<String, Part> findProblems(long nowMs) {
        Map<String, Throwable> errors = new HashMap<>(errorsByThread);
        errors.forEach(errorsByThread::remove);
        Map<KafkaMetric, SourceProgress> current = new HashMap<>();
        Map<String, Part> problems = new HashMap<>();
        herder.connectMetrics().metrics().metrics().forEach((name, metric) -> {
            if (!name.group().equals(METRICS) || !name.name().equals("source-record-poll-total")) {
                return;
            }
            Map<String, String> tags = name.tags();
            var id = new ConnectorTaskId(tags.get("connector"), Integer.parseInt(tags.getOrDefault("task", "")));
            SourceProgress run = runs.get(metric);
            if (run == null) { // an error of this round may be from the previous run
                current.put(metric, new SourceProgress(nowMs));
            } else {
                current.put(metric, run);
                run.observe(nowMs, counters(name), Optional.ofNullable(errors.get(THREAD_PREFIX + id)));
                problem(id, run, nowMs).ifPresent(task -> problems.put(id.toString(), task));
            }
        });
        runs = current;
        return problems;
    }

    private SourceProgress.Counters counters(MetricName polled) {
        return new SourceProgress.Counters(
                count(polled.name(), polled.tags()),
                count("source-record-write-total", polled.tags()),
                count("source-record-active-count", polled.tags()) > 0);
    }

    /** Returns 0 if the task has just stopped. */
    private long count(String name, Map<String, String> tags) {
        KafkaMetric metric = herder.connectMetrics().metrics().metric(new MetricName(name, METRICS, "", tags));
        return metric != null && metric.metricValue() instanceof Number value ? value.longValue() : 0;
    }

    private Optional<Part> problem(ConnectorTaskId id, SourceProgress run, long nowMs) {
        if (run.retriedError().isEmpty() && run.waitedMs(nowMs) == 0) {
            return Optional.empty();
        }
        Map<String, String> config = ConnectorSecrets.configOf(herder.connectorInfo(id.connector()));
        long stallMs = ConnectorVerdict.stallMsMax(config);
        if (run.waitedMs(nowMs) > stallMs && waitsInProducer(id)) {
            String text = "It has been unable to write its records for more than " + Amounts.duration(stallMs) + '.';
            return Optional.of(new Part(id.task(), Part.STALLED, workerId, true, text));
        }
        return run.retriedError()
                .map(error -> ErrorSummary.of(secrets.mask(config).scrub(Utils.stackTrace(error))))
                .map(text -> new Part(id.task(), Part.RETRYING, workerId, true, text));
    }

    /** Kafka Connect counts pending records on two threads without a lock, so that count alone can be wrong for good. */
    private static boolean waitsInProducer(ConnectorTaskId id) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().equals(THREAD_PREFIX + id))
                .flatMap(thread -> Stream.of(thread.getValue()))
                .anyMatch(frame -> frame.getClassName().equals(KafkaProducer.class.getName()));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
