package io.millrace.storage.damage;

import io.millrace.storage.LogDamage;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.partition.RelocatableLog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the logs whose segments have damage, and informs listeners of changes. Safe for any thread. */
final class DamagedLogs {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedLogs.class);

    private final OpenLogs logs;
    private final List<Consumer<TopicIdPartition>> listeners = new CopyOnWriteArrayList<>();

    /** The damage that the listeners were told of. Changed with the lock of this. */
    private final Map<TopicIdPartition, List<LogDamage>> reported = new ConcurrentSkipListMap<>(CheckPass.ORDER);

    /** The log that had the reported damage. A topic that is deleted and restored gets another one, whose repair starts anew. */
    private final Map<TopicIdPartition, RelocatableLog> reportedLogs = new HashMap<>();

    private final LongAdder found = new LongAdder();

    DamagedLogs(OpenLogs logs) {
        this.logs = logs;
    }

    Map<TopicIdPartition, List<LogDamage>> all() {
        Map<TopicIdPartition, List<LogDamage>> all = new LinkedHashMap<>();
        for (TopicIdPartition partition : reported.keySet()) {
            List<LogDamage> damage = of(partition);
            if (!damage.isEmpty()) {
                all.put(partition, damage);
            }
        }
        return all;
    }

    List<LogDamage> of(TopicIdPartition partition) {
        RelocatableLog log = logs.get(partition);
        if (log == null) {
            return List.of();
        }
        // During a truncation the log has given up its last segments.
        return log.current().state().refusal() == null ? log.damage() : reported.getOrDefault(partition, List.of());
    }

    /** Number of damaged ranges that were found since the start. */
    long found() {
        return found.sum();
    }

    void listen(Consumer<TopicIdPartition> listener) {
        listeners.add(listener);
        reported.keySet().forEach(listener);
    }

    /** Notices damage that has ended with its segment. */
    void refresh() {
        reported.keySet().forEach(this::refresh);
    }

    void refresh(TopicIdPartition partition) {
        if (update(partition)) {
            inform(partition);
        }
    }

    void inform(TopicIdPartition partition) {
        listeners.forEach(listener -> listener.accept(partition));
    }

    private synchronized boolean update(TopicIdPartition partition) {
        List<LogDamage> before = reported.getOrDefault(partition, List.of());
        List<LogDamage> now = of(partition);
        for (LogDamage range : now) {
            if (before.stream().noneMatch(known -> known.contains(range.firstOffset()))) {
                found.increment();
                LOG.error(
                        "The records of {} at offsets {} to {} are damaged: {} (bytes {} to {} of the segment at offset {})",
                        partition.topicPartition(),
                        range.firstOffset(),
                        range.lastOffset(),
                        range.cause().description(),
                        range.position(),
                        range.endPosition(),
                        range.segmentBaseOffset());
            }
        }
        RelocatableLog log = logs.get(partition);
        if (log == null || now.isEmpty()) {
            reported.remove(partition);
            reportedLogs.remove(partition);
            return !before.isEmpty();
        }
        reported.put(partition, now);
        return !log.equals(reportedLogs.put(partition, log)) || !now.equals(before);
    }
}
