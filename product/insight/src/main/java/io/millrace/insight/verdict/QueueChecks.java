package io.millrace.insight.verdict;

import io.millrace.api.queues.ShareWaits;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.system.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Explains which records of a share group wait for a time or a key. */
final class QueueChecks {
    private static final int KEYS_MAX = 5;

    private QueueChecks() {}

    static void explain(Diagnosis diagnosis, Map<TopicPartition, ShareWaits> waits) {
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions in which so many records wait that later ones are not delivered",
                limitedBy(ShareWaits.Limit.RECORDS, waits),
                "They have reached share.partition.max.waiting.records. Repair the jobs that fail, or spread the records over more keys and partitions.");
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions whose leader has no memory for further waiting records, so that later ones are not delivered",
                limitedBy(ShareWaits.Limit.MEMORY, waits),
                "Repair the jobs that fail, or raise the heap of the brokers with -Xmx in MILLRACE_JAVA_OPTS.");
        timed(
                diagnosis,
                Level.WARNING,
                "Records that have failed and wait for another attempt",
                ShareWaits::retrying,
                waits,
                "The logs of the workers should say why they release records or exceed their locks.");
        timed(diagnosis, Level.HINT, "Records that wait for share.delivery.delay.ms", ShareWaits::delayed, waits, "");
        waits.entrySet().stream()
                .flatMap(each -> each.getValue().keys().stream().map(key -> Map.entry(each.getKey(), key)))
                .sorted(Comparator.comparingLong(each -> -each.getValue().held()))
                .limit(KEYS_MAX)
                .forEach(each -> blocking(diagnosis, each.getKey(), each.getValue()));
    }

    /** Records behind those that are only delayed are younger, so they are not due either. */
    private static Stream<TopicPartition> limitedBy(ShareWaits.Limit limit, Map<TopicPartition, ShareWaits> waits) {
        return waits.entrySet().stream()
                .filter(each ->
                        each.getValue().limit() == limit && each.getValue().delayed() == 0)
                .map(Map.Entry::getKey);
    }

    private static void timed(
            Diagnosis diagnosis,
            Level level,
            String subject,
            ToLongFunction<ShareWaits> count,
            Map<TopicPartition, ShareWaits> waits,
            String action) {
        List<ShareWaits> found = waits.values().stream()
                .filter(each -> count.applyAsLong(each) > 0)
                .toList();
        found.stream()
                .mapToLong(ShareWaits::lastDueMs)
                .max()
                .ifPresent(lastMs -> diagnosis.add(
                        level,
                        subject + ": " + found.stream().mapToLong(count).sum() + ". All are due by "
                                + Amounts.time(lastMs) + '.',
                        action));
    }

    private static void blocking(Diagnosis diagnosis, TopicPartition id, ShareWaits.BlockingKey key) {
        boolean hasFailed = key.failures() > 0;
        diagnosis.add(
                hasFailed ? Level.WARNING : Level.HINT,
                "Records with " + (key.key().isEmpty() ? "the same key" : "the key " + key.key())
                        + " that wait for offset " + key.offset() + " of " + id + ": " + key.held() + '.'
                        + (hasFailed ? " Its failed attempts: " + key.failures() + '.' : "")
                        + (key.dueMs() < 0 ? "" : " It is due at " + Amounts.time(key.dueMs()) + '.'),
                hasFailed ? "They go on when that record is accepted or given up." : "",
                new Diagnosis.RecordPlace(id.topic(), id.partition(), key.offset()));
    }

    /** @param partitions have records, but their share groups have no start offset in them */
    static void notStarted(Diagnosis diagnosis, Stream<?> partitions) {
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions with jobs that the lag of their queue leaves out",
                partitions,
                "No worker has read them yet, as after partitions were added. Start a worker, or count them with: millrace queue create GROUP --topic TOPIC");
    }
}
