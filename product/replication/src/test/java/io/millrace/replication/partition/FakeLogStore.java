package io.millrace.replication.partition;

import io.millrace.storage.AlterLogDirs;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.KeptLogs;
import io.millrace.storage.LogChecks;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;

/** A store of {@link FakeLog}s. */
public final class FakeLogStore implements LogStore {
    final Map<TopicIdPartition, FakeLog> logs = new HashMap<>();
    public final List<TopicIdPartition> deleted = new ArrayList<>();
    final Set<TopicIdPartition> offline = new HashSet<>();
    public final Set<TopicIdPartition> stored = new HashSet<>();
    /** Logs open only when the test completes {@link #opening}. */
    boolean opensLater;

    final Map<TopicIdPartition, CompletableFuture<PartitionLog>> opening = new HashMap<>();

    @Override
    public CompletableFuture<PartitionLog> open(TopicIdPartition partition, LogConfig config) {
        if (opensLater) {
            return opening.computeIfAbsent(partition, _ -> new CompletableFuture<>());
        }
        return CompletableFuture.completedFuture(log(partition, config));
    }

    FakeLog log(TopicIdPartition partition, LogConfig config) {
        return logs.computeIfAbsent(partition, id -> new FakeLog(id, config));
    }

    @Override
    public Optional<PartitionLog> opened(TopicIdPartition partition) {
        return Optional.ofNullable(logs.get(partition));
    }

    @Override
    public CompletableFuture<Void> delete(TopicIdPartition partition) {
        deleted.add(partition);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> putAside(TopicIdPartition partition) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<TopicIdPartition> stored() {
        return stored;
    }

    @Override
    public List<Directory> directories() {
        return List.of();
    }

    @Override
    public KeptLogs kept() {
        throw new UnsupportedOperationException();
    }

    @Override
    public AlterLogDirs moves() {
        throw new UnsupportedOperationException("fake logs have no directories");
    }

    @Override
    public LogChecks checks() {
        throw new UnsupportedOperationException("fake logs have no files");
    }

    @Override
    public long corruptBatches() {
        return 0;
    }

    @Override
    public boolean isOffline(TopicIdPartition partition) {
        return offline.contains(partition);
    }

    @Override
    public void onOffline(Consumer<Path> listener) {}

    @Override
    public void expireProducersAfter(long idleMs) {}

    @Override
    public void reconfigure(CleanerConfig cleaner) {}

    @Override
    public void close() {}

    @Override
    public LogRepairs repairs() {
        throw new UnsupportedOperationException();
    }
}
