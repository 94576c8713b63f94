package io.millrace.monitoring.metrics;

import io.millrace.api.queues.DeadLetterReport;
import io.millrace.queues.redrive.DeadLetterCounter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Dead letters that wait for a redrive, in the partitions that this broker leads. Only the groups with the most letters are reported. */
final class DeadLetterMetrics implements MetricsSource {
    private static final int SAMPLES_MAX = 1_000;
    private static final Duration TIME = Duration.ofSeconds(10);

    private final DeadLetterCounter counter;
    private final BackgroundValue<List<DeadLetterReport.Row>> value;

    DeadLetterMetrics(DeadLetterCounter counter) {
        this.counter = counter;
        this.value = new BackgroundValue<>(
                "dead letters",
                () -> counter.count(counter.groupsWithDeadLetterTopic(), TIME),
                task -> Thread.ofPlatform().daemon().name("dead-letter-count").start(task),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    @Override
    public void addTo(MetricFamilies metrics) {
        metrics.gauge(
                "millrace_share_group_dead_letter_records",
                "Dead letters of a share group that wait for a redrive, for partitions of its dead-letter topic that this broker leads.");
        if (counter.groupsWithDeadLetterTopic().isEmpty()) {
            return;
        }
        value.get().stream()
                .flatMap(result -> result.value().stream())
                .filter(row -> row.count() > 0 || row.countedPartitions() > 0)
                .sorted(Comparator.comparingLong(DeadLetterReport.Row::count).reversed())
                .limit(SAMPLES_MAX)
                .forEach(row -> metrics.sample(row.count(), "group", row.group(), "topic", row.topic()));
    }
}
