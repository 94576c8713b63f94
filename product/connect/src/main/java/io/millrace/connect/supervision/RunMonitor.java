package io.millrace.connect.supervision;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.api.connector.ConnectorReport.Skipped;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.connect.relay.WorkerCalls;
import io.millrace.protocol.operation.RecordJson;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.connect.util.ConnectorTaskId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the runs of this worker's tasks by the metrics of Kafka Connect, and exchanges them with the other workers. Safe for any thread. */
public final class RunMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunMonitor.class);
    private static final long ROUND_MS = 500;
    private static final long REPEAT_MS = 5_000;
    private static final String NOTICE_KEY = "runs";
    private static final String SOURCE_METRICS = "source-task-metrics";
    private static final String ERROR_METRICS = "task-error-metrics";

    /** The keys are the ids of tasks. A task that has neither failed nor skipped a record is left out. */
    private record RunNotice(String worker, Map<String, TaskRun> failed, Map<String, Skipped> skipped) {
        boolean isEmpty() {
            return failed.isEmpty() && skipped.isEmpty();
        }
    }

    private final Metrics metrics;
    private final String workerId;
    private final WorkerCalls calls;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("run-monitor").factory());
    private final Cache<String, RunNotice> noticesByWorker = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(ConnectorVerdict.REPORT_AGE_MS_MAX))
            .build();

    /** By a metric, because each run has new ones, which stay after a failure. This and the following fields belong to the timer. */
    private Map<KafkaMetric, TaskRun> runs = Map.of();

    private RunNotice announced;
    private long announcedMs;

    public RunMonitor(Metrics metrics, String workerId, WorkerCalls calls) {
        this.metrics = metrics;
        this.workerId = workerId;
        this.calls = calls;
        this.announced = new RunNotice(workerId, Map.of(), Map.of());
    }

    public void start() {
        calls.listen(NOTICE_KEY, json -> {
            RunNotice notice = RecordJson.read(RunNotice.class, json);
            noticesByWorker.put(notice.worker(), notice);
        });
        var _ = timer.scheduleWithFixedDelay(this::round, ROUND_MS, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    /** Empty for a run that has not failed, and for a task that the worker could not create. */
    Optional<TaskRun> find(ConnectorTaskId id, String worker) {
        return Optional.ofNullable(noticesByWorker.getIfPresent(worker))
                .map(notice -> notice.failed().get(id.toString()));
    }

    Skipped skipped(ConnectorTaskId id, String worker) {
        RunNotice notice = noticesByWorker.getIfPresent(worker);
        return notice == null ? Skipped.NONE : notice.skipped().getOrDefault(id.toString(), Skipped.NONE);
    }

    private void round() {
        try {
            long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            RunNotice notice = measureAll();
            boolean isRepeatDue = nowMs - announcedMs >= REPEAT_MS && !(notice.isEmpty() && announced.isEmpty());
            if (isRepeatDue || !notice.failed().equals(announced.failed())) {
                calls.announce(NOTICE_KEY, RecordJson.write(notice));
                announced = notice;
                announcedMs = nowMs;
            }
        } catch (RuntimeException e) {
            if (!timer.isShutdown()) {
                LOG.warn("Cannot report the tasks of this worker, and will try again: {}", e.toString());
            }
        }
    }

    private RunNotice measureAll() {
        Map<KafkaMetric, TaskRun> current = new HashMap<>();
        var notice = new RunNotice(workerId, new HashMap<>(), new HashMap<>());
        metrics.metrics().forEach((name, status) -> {
            if (name.group().equals("connector-task-metrics") && name.name().equals("status")) {
                Map<String, String> tags = name.tags();
                var id = new ConnectorTaskId(tags.get("connector"), Integer.parseInt(tags.getOrDefault("task", "")));
                TaskRun run = measure(status, tags);
                current.put(status, run);
                if (run.hasFailed()) {
                    notice.failed().put(id.toString(), run);
                }
                Skipped skipped = countSkipped(tags);
                if (!skipped.equals(Skipped.NONE)) {
                    notice.skipped().put(id.toString(), skipped);
                }
            }
        });
        runs = current;
        return notice;
    }

    private Skipped countSkipped(Map<String, String> tags) {
        return new Skipped(
                count(ERROR_METRICS, "total-records-skipped", tags),
                count(ERROR_METRICS, "deadletterqueue-produce-requests", tags)
                        - count(ERROR_METRICS, "deadletterqueue-produce-failures", tags));
    }

    /** The size of transactions is that of the last minute, so the earlier measurement counts too. */
    private TaskRun measure(KafkaMetric status, Map<String, String> tags) {
        Optional<TaskRun> earlier = Optional.ofNullable(runs.get(status));
        boolean hasFailed = "failed".equals(status.metricValue());
        long polled = count(SOURCE_METRICS, "source-record-poll-total", tags);
        long read = count("sink-task-metrics", "sink-record-read-total", tags);
        long stored = value(SOURCE_METRICS, "transaction-size-max", tags).orElse(polled);
        return new TaskRun(
                earlier.map(TaskRun::id).orElseGet(ThreadLocalRandom.current()::nextLong),
                hasFailed,
                polled + read > 0 || earlier.filter(TaskRun::hadRecords).isPresent(),
                stored > 0 || earlier.filter(TaskRun::storedRecords).isPresent());
    }

    private long count(String group, String name, Map<String, String> tags) {
        return value(group, name, tags).orElse(0L);
    }

    /** Empty if this kind of task lacks the metric. */
    private Optional<Long> value(String group, String name, Map<String, String> tags) {
        KafkaMetric metric = metrics.metric(new MetricName(name, group, "", tags));
        return metric != null && metric.metricValue() instanceof Number number
                ? Optional.of(number.longValue())
                : Optional.empty();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
