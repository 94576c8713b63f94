package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.comparison.LogSummaryField;
import io.millrace.replication.follower.DurableOffsetField;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.follower.SingleLogStore;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.FollowerPosition;
import io.millrace.replication.partition.GrowthWatch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.EpochEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** A broker with one partition: real replication, with a log in memory and a simple fetch handler. */
final class ModelBroker {
    private static final int BATCHES_MAX = 20;

    final int id;
    final ModelLog log;
    private final ModelCluster cluster;
    private final TopicSettings settings;
    private Run run;

    /** State that a crash destroys. */
    private final class Run {
        final ModelMetadata.View metadata = cluster.metadata.new View();
        final Replicas replicas;
        final Replication replication;
        boolean alive = true;
        long highWatermark;

        Run() {
            replicas = new Replicas(id, new SingleLogStore(log), (image, topic) -> settings);
            ReplicationEnvironment environment = new ReplicationEnvironment(
                    (leader, request) -> cluster.fetch(ModelBroker.this, leader, request),
                    cluster.time,
                    cluster.time::nowNanos,
                    metadata);
            replication = new Replication(replicas, environment, ModelCluster.CONFIG);
            metadata.subscribe(replicas);
            metadata.subscribe(replication);
        }
    }

    ModelBroker(int id, ModelCluster cluster, int minInSync) {
        this.id = id;
        this.cluster = cluster;
        this.settings = new TopicSettings(
                LogConfig.DEFAULTS, minInSync, Long.MAX_VALUE, 0, null, 0, TopicSettings.ANY_DECOMPRESSED_BYTES);
        this.log = new ModelLog(
                new TopicIdPartition(ModelCluster.TOPIC_ID, 0, ModelCluster.TOPIC),
                cluster.time,
                () -> 1 + cluster.random.nextInt(cluster.flushMsMax));
        this.run = new Run();
    }

    void start() {
        run = new Run();
        run.metadata.catchUp();
        run.metadata.scheduleCatchUp();
    }

    void crash() {
        run.alive = false;
        run.metadata.close();
        run.replication.close();
        log.crash();
    }

    boolean isAlive() {
        return run.alive;
    }

    ClusterImage image() {
        return run.metadata.image();
    }

    @Nullable
    Partition partition() {
        return run.alive ? run.replicas.partition(ModelCluster.TOPIC, 0) : null;
    }

    /** Returns the high watermark, and checks that it never decreases while the broker runs. */
    long highWatermark() {
        Partition partition = Objects.requireNonNull(partition());
        long now = partition.highWatermark().offset();
        if (now < run.highWatermark) {
            throw new AssertionError(
                    "broker " + id + ": high watermark " + now + " is lower than before: " + run.highWatermark);
        }
        run.highWatermark = now;
        return now;
    }

    /** Responds to a fetch. Waits for records if there are none yet. */
    CompletableFuture<FetchResponseData> fetch(FetchRequestData request) {
        FetchTopic topic = request.topics().getFirst();
        FetchPartition target = topic.partitions().getFirst();
        Run server = run;
        Partition partition = partition();
        if (partition == null) {
            return CompletableFuture.failedFuture(new IOException("broker " + id + " is down"));
        }
        return partition.anyLog().thenCompose(open -> {
            PartitionData first = read(server, partition, open, request, target, true);
            CompletableFuture<PartitionData> result = new CompletableFuture<>();
            if (first.errorCode() != 0
                    || first.divergingEpoch().epoch() >= 0
                    || first.records().sizeInBytes() > 0) {
                result.complete(first);
            } else {
                Runnable again = () -> result.complete(read(server, partition, open, request, target, false));
                new GrowthWatch(partition, () -> cluster.time.execute(again))
                        .startBehind(open.end(), FetchIsolation.LOG_END);
                var _ = cluster.time.schedule(again, request.maxWaitMs(), TimeUnit.MILLISECONDS);
            }
            return result.thenApply(data -> {
                FetchResponseData response = new FetchResponseData();
                FetchableTopicResponse topicResponse = new FetchableTopicResponse().setTopicId(topic.topicId());
                topicResponse.partitions().add(data);
                response.responses().add(topicResponse);
                return response;
            });
        });
    }

    private PartitionData read(
            Run server,
            Partition partition,
            PartitionLog open,
            FetchRequestData request,
            FetchPartition target,
            boolean first) {
        PartitionData response = new PartitionData().setRecords(MemoryRecords.EMPTY);
        LogSummary summary = first && server.alive ? LogSummaryField.read(target) : null;
        boolean mayFetch = summary == null
                || server.replication.compare(
                        partition,
                        target.currentLeaderEpoch(),
                        new FollowerLog(
                                request.replicaState().replicaId(),
                                request.replicaState().replicaEpoch(),
                                summary));
        Errors error = partition.check(target.currentLeaderEpoch());
        if (error != Errors.NONE || !mayFetch || !server.alive) {
            return response.setErrorCode((error == Errors.NONE ? Errors.NOT_LEADER_OR_FOLLOWER : error).code());
        }
        if (target.lastFetchedEpoch() >= 0) {
            EpochEnd end = open.endOf(target.lastFetchedEpoch(), partition.leaderEpoch())
                    .orElse(new EpochEnd(0, 0));
            if (end.leaderEpoch() < target.lastFetchedEpoch() || end.endOffset() < target.fetchOffset()) {
                return response.setDivergingEpoch(
                        new EpochEndOffset().setEpoch(end.leaderEpoch()).setEndOffset(end.endOffset()));
            }
        }
        if (first) {
            FollowerPosition position = new FollowerPosition(
                    target.currentLeaderEpoch(),
                    target.logStartOffset(),
                    target.fetchOffset(),
                    DurableOffsetField.read(target));
            Errors rejected = server.replication.fetched(
                    partition,
                    request.replicaState().replicaId(),
                    request.replicaState().replicaEpoch(),
                    position);
            if (rejected != Errors.NONE) {
                return response.setErrorCode(rejected.code());
            }
        }
        return response.setHighWatermark(partition.highWatermark().offset())
                .setRecords(batchesFrom(target.fetchOffset()));
    }

    private MemoryRecords batchesFrom(long offset) {
        ByteBuffer records = ByteBuffer.allocate(1 << 16);
        log.batches().stream()
                .filter(batch -> RecordBatchFormat.baseOffset(batch, 0) >= offset)
                .limit(BATCHES_MAX)
                .forEach(batch -> records.put(batch.duplicate()));
        return MemoryRecords.readableRecords(records.flip());
    }
}
