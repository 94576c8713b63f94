package io.millrace.storage.retention;

import io.millrace.protocol.ErrorMapping;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.Tiering;
import io.millrace.storage.Tiering.EvictionGuard;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.OpenLogDirs;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.system.CheckSchedule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies retention to the logs of a store, open or not, when they have changed or their oldest segment expires. Closed logs with something to delete or to compact are opened, so that
 * the cleaner finds them. One sweep runs at a time. Called by the timer.
 */
public final class RetentionSweep {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionSweep.class);

    private final OpenLogDirs directories;
    private final OpenLogs logs;
    private final LogStoreConfig config;
    private final AtomicBoolean running = new AtomicBoolean();

    private final CheckSchedule<TopicIdPartition> schedule = new CheckSchedule<>();

    /** Used by the running sweep. */
    private final RetentionDueTimes dueTimes = new RetentionDueTimes();

    /** The tiered logs as they were last seen. Guarded by this. */
    private final Map<SegmentedLog, Evictable> evictable = new HashMap<>();

    /** The logs with segments that are due for eviction, and that the guard has not confirmed. */
    private final Set<TopicIdPartition> unconfirmed = ConcurrentHashMap.newKeySet();

    private volatile EvictionGuard guard = EvictionGuard.NONE;
    private volatile RetentionHold hold = RetentionHold.NONE;

    private record Evictable(Tiering tiering, long limitOffset) {}

    public RetentionSweep(OpenLogDirs directories, OpenLogs logs, LogStoreConfig config) {
        this.directories = directories;
        this.logs = logs;
        this.config = config;
    }

    public void guardEvictions(EvictionGuard next) {
        guard = next;
    }

    public void holdRetention(RetentionHold next) {
        hold = next;
    }

    private long confirmedEnd(TopicIdPartition partition, long startOffset, long endOffset) {
        long confirmed = guard.confirmedEnd(partition, startOffset, endOffset);
        if (confirmed < endOffset) {
            unconfirmed.add(partition);
        }
        return confirmed;
    }

    /** Starts a sweep, unless the last one still runs. */
    public void run() {
        if (!running.compareAndSet(false, true)) {
            return;
        }
        List<CompletableFuture<?>> pending = new ArrayList<>();
        try {
            for (TopicIdPartition partition : schedule.nextRound(config.clock().millis(), this::allPartitions)) {
                RelocatableLog log = logs.get(partition);
                if (log != null) {
                    dueTimes.forget(partition);
                    var _ = log.current().checkpoint(config.checkpointBytes());
                    pending.add(apply(log.current()));
                } else if (!logs.isUsed(partition)) {
                    applyToClosed(partition).ifPresent(pending::add);
                }
            }
        } finally {
            var _ = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((nothing, failure) -> running.set(false));
        }
    }

    private Set<TopicIdPartition> allPartitions() {
        Set<TopicIdPartition> all = new LinkedHashSet<>(logs.partitions());
        directories
                .all()
                .forEach(directory -> all.addAll(directory.volume().assigned().values()));
        dueTimes.retain(all);
        return all;
    }

    /** Lets the next sweep look at a log that is not open. */
    public void reconfigured(TopicIdPartition partition) {
        schedule.dueNow(partition);
    }

    /** Evicts from the tiered logs that have more uploaded records or another configuration than at the last call, or wait for the guard. */
    public synchronized void evictUploaded(List<SegmentedLog> open) {
        if (!evictable.isEmpty()) {
            evictable.keySet().retainAll(new HashSet<>(open));
        }
        Set<TopicIdPartition> waiting = Set.copyOf(unconfirmed);
        unconfirmed.removeAll(waiting);
        open.forEach(log -> evictIfDue(log, waiting.contains(log.partition())));
    }

    /** Evicts from logs that have changed, as {@link #evictUploaded} does, and lets the next sweep look at them. */
    public synchronized void changed(List<SegmentedLog> changed) {
        for (SegmentedLog log : changed) {
            schedule.dueNow(log.partition());
            evictIfDue(log, false);
        }
    }

    private void evictIfDue(SegmentedLog log, boolean waitsForGuard) {
        Tiering tiering = log.config().tiering();
        if (!tiering.enabled() || !log.volume().isOnline()) {
            evictable.remove(log);
            return;
        }
        Evictable now = new Evictable(tiering, Eviction.limit(log.state(), tiering.remote()));
        boolean isDue = !now.equals(evictable.put(log, now)) || waitsForGuard;
        if (isDue && tiering.remote().endOffset() > 0) {
            var _ = logged(log, Retention.evict(log, this::confirmedEnd));
        }
    }

    private CompletableFuture<?> apply(SegmentedLog log) {
        return logged(log, Retention.apply(log, hold, this::confirmedEnd, ms -> schedule.dueAt(log.partition(), ms)));
    }

    private static CompletableFuture<?> logged(SegmentedLog log, CompletableFuture<?> applied) {
        return applied.whenComplete((_, failure) -> {
            if (failure != null && !isPaused(failure) && !ErrorMapping.isLogDeleted(failure)) {
                LOG.warn("Cannot apply retention to {} now", log.partition(), failure);
            }
        });
    }

    private static boolean isPaused(Throwable failure) {
        return ErrorMapping.cause(failure) instanceof ReplicaNotAvailableException;
    }

    private Optional<CompletableFuture<?>> applyToClosed(TopicIdPartition partition) {
        Optional<Volume> volume =
                directories.directoryOf(partition).map(LogDirectory::volume).filter(Volume::isOnline);
        Optional<LogConfig> logConfig = volume.flatMap(_ -> config.configs().apply(partition));
        if (volume.isEmpty() || logConfig.isEmpty()) {
            return Optional.empty();
        }
        long dueMs = dueTimes.dueMs(volume.get(), partition, logConfig.get());
        schedule.dueAt(partition, dueMs);
        return dueMs > volume.get().expiryMs()
                ? Optional.empty()
                : logs.openIfStored(partition, logConfig.get())
                        .map(opening -> opening.thenCompose(log -> apply(log.current())));
    }
}
