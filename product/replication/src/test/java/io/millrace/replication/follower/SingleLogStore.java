package io.millrace.replication.follower;

import io.millrace.storage.AlterLogDirs;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.KeptLogs;
import io.millrace.storage.LogChecks;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;

/** A store that contains one log, which is always open. */
public record SingleLogStore(PartitionLog log) implements LogStore {
    @Override
    public CompletableFuture<PartitionLog> open(TopicIdPartition partition, LogConfig config) {
        return CompletableFuture.completedFuture(log);
    }

    @Override
    public Optional<PartitionLog> opened(TopicIdPartition partition) {
        return Optional.of(log);
    }

    @Override
    public CompletableFuture<Void> delete(TopicIdPartition partition) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> putAside(TopicIdPartition partition) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<TopicIdPartition> stored() {
        return Set.of(log.partition());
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
        throw new UnsupportedOperationException();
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
        return false;
    }

    @Override
    public void onOffline(Consumer<Path> listener) {
        // never fails
    }

    @Override
    public void expireProducersAfter(long idleMs) {
        // has no producers
    }

    @Override
    public void reconfigure(CleanerConfig cleaner) {
        // compacts nothing
    }

    @Override
    public void close() {
        // tests use the log after a restart of its broker
    }

    @Override
    public LogRepairs repairs() {
        throw new UnsupportedOperationException();
    }
}
