package io.millrace.remote.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.Tiering;
import io.millrace.storage.Tiering.RemoteRange;
import io.millrace.system.BrokerClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.TopicConfig;

/** The uploads of one broker with real logs on a simulated disk. Every record is committed at once. */
final class TestBroker {
    final SimStore disk;
    final ObservedStore store;

    private final int id;
    private final TestCluster cluster;
    private final int segmentBytes;
    private final EffectiveConfig config;
    private final Map<Integer, PartitionLog> logs = new HashMap<>();
    private final Map<Integer, Runnable> watches = new HashMap<>();
    private RemoteUploads uploads;

    TestBroker(TestCluster cluster, int id, int segmentBytes) throws IOException {
        this.id = id;
        this.cluster = cluster;
        this.segmentBytes = segmentBytes;
        config = new EffectiveConfig(id, StaticConfig.EMPTY);
        disk = new SimStore(id, clock(), "/data");
        store = new ObservedStore(cluster.faults);
        cluster.metadata.subscribe(
                (_, after, _) -> logs.forEach((partition, log) -> log.reconfigure(logConfig(after, partition))));
        uploads = newUploads();
    }

    private BrokerClock clock() {
        return () -> Instant.ofEpochMilli(cluster.loop.nowMs());
    }

    private RemoteUploads newUploads() {
        var environment = new UploadEnvironment(
                id,
                cluster.metadata,
                config,
                store,
                () -> cluster.settings,
                new CopyQuota(
                        () -> cluster.settings.copyBytesPerSecond(),
                        () -> TimeUnit.MILLISECONDS.toNanos(cluster.loop.nowMs())),
                cluster.loop,
                cluster.loop,
                clock(),
                () -> TimeUnit.MILLISECONDS.toNanos(cluster.loop.nowMs()),
                new Random(cluster.loop.nowMs() + id)::nextLong);
        RemoteUploads started =
                new RemoteUploads(environment, (partition, _, onChange) -> new Replica(partition, onChange));
        cluster.metadata.subscribe(started);
        return started;
    }

    void kill() {
        uploads.close();
    }

    void restart() {
        kill();
        uploads = newUploads();
    }

    UploadStatus status() {
        return uploads.status();
    }

    PartitionLog log(int partition) {
        return logs.computeIfAbsent(
                partition, _ -> disk.log(partition, logConfig(cluster.metadata.image(), partition)));
    }

    void append(int partition, ByteBuffer batch) {
        PartitionLog log = log(partition);
        disk.append(log, batch);
        log.committed(log.end().offset());
        report(partition);
    }

    void deleteRecords(int partition, long offset) {
        var _ = log(partition).advanceStart(offset);
        disk.runWorkers();
        report(partition);
    }

    private void report(int partition) {
        Optional.ofNullable(watches.remove(partition)).ifPresent(Runnable::run);
    }

    private LogConfig logConfig(ClusterImage image, int partition) {
        ConfigValues values = config.topicValues(image, TestCluster.TOPIC);
        TopicTiering tiering = TopicTiering.of(values);
        RemoteRange range = image.remote()
                .log(TestCluster.TOPIC_ID, partition)
                .map(log -> new RemoteRange(log.startOffset(), log.endOffset(), log.lastLeaderEpoch()))
                .orElse(RemoteRange.NONE);
        return TestConfigs.retention(
                        segmentBytes,
                        values.longValue(TopicConfig.RETENTION_MS_CONFIG),
                        values.longValue(TopicConfig.RETENTION_BYTES_CONFIG))
                .with(new Tiering(tiering.enabled(), -1, -1, range));
    }

    private final class Replica implements LeaderLog {
        private final int partition;
        private final Runnable onChange;

        Replica(TopicIdPartition id, Runnable onChange) {
            this.partition = id.partition();
            this.onChange = onChange;
        }

        @Override
        public CompletableFuture<PartitionLog> open() {
            return CompletableFuture.completedFuture(log(partition));
        }

        @Override
        public Optional<Committed> watch() {
            watches.put(partition, onChange);
            PartitionLog log = log(partition);
            return Optional.of(new Committed(
                    log.end().offset(), log.stableBefore(log.end()).offset()));
        }

        @Override
        public CompletableFuture<?> deleteBefore(PartitionLog log, long offset) {
            deleteRecords(partition, offset);
            return CompletableFuture.completedFuture(offset);
        }

        @Override
        public void close() {
            watches.remove(partition, onChange);
        }
    }
}
