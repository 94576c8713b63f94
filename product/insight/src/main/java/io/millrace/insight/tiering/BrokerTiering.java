package io.millrace.insight.tiering;

import io.millrace.api.report.StoreRow;
import io.millrace.api.report.TieredRow;
import io.millrace.api.report.TieredTotals;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.ConnectTopics;
import io.millrace.remote.cluster.CountingStore.Requests;
import io.millrace.remote.restore.RestorePointStatus;
import io.millrace.remote.upload.UploadStatus;
import io.millrace.remote.verify.ObjectLoss;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Computes the rows of this broker about tiered storage, from the image and the state of the workers. Safe for any thread.
 *
 * @param sources empty without {@code remote.storage.url}
 */
public record BrokerTiering(
        Supplier<ClusterImage> image, Replicas replicas, LogStore logs, Optional<TieringSources> sources) {
    /** Less than the time that a broker waits for the report of another one. */
    private static final long CHECK_WAIT_MS = 2_000;

    private static final long RECENT_MS = Duration.ofHours(1).toMillis();

    /** Returns the tiered partitions that this broker leads, and those without a leader. */
    public List<TieredRow> partitions(Predicate<String> selected) {
        return partitions(selected, true);
    }

    /** Returns the tiered partitions that this broker leads. */
    public List<TieredRow> ledPartitions() {
        return partitions(_ -> true, false);
    }

    private List<TieredRow> partitions(Predicate<String> selected, boolean withLeaderless) {
        ClusterImage now = image.get();
        List<TopicImage> topics = now.remote().topics().keySet().stream()
                .flatMap(id -> now.topic(id).stream())
                .filter(topic -> selected.test(topic.name()))
                .toList();
        if (topics.isEmpty() || sources.isEmpty()) {
            return List.of();
        }
        Map<TopicIdPartition, LogStore.LogSize> sizes = new HashMap<>();
        logs.directories().forEach(directory -> sizes.putAll(directory.logs()));
        UploadStatus uploads = sources.get().uploads().get();
        List<TieredRow> rows = new ArrayList<>();
        for (TopicImage topic : topics) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                var id = new TopicIdPartition(topic.id(), index, topic.name());
                var partition = topic.partitions().get(index);
                if (partition.leader() == replicas.brokerId()) {
                    LogStore.LogSize size = sizes.get(id);
                    rows.add(row(
                            now,
                            id,
                            localStart(id),
                            size == null ? 0 : size.bytes(),
                            uploads.partitions().get(id)));
                } else if (withLeaderless && !partition.hasLeader()) {
                    rows.add(row(now, id, -1, -1, null));
                }
            }
        }
        return rows;
    }

    private long localStart(TopicIdPartition id) {
        Partition partition = replicas.partition(id.topic(), id.partition());
        PartitionLog log = partition == null ? null : partition.logIfOpen();
        return log == null ? -1 : log.localStartOffset();
    }

    private static TieredRow row(
            ClusterImage image,
            TopicIdPartition id,
            long localStart,
            long localBytes,
            UploadStatus.@Nullable PartitionStatus upload) {
        Optional<RemoteLog> uploaded = image.remote().log(id.topicId(), id.partition());
        RemoteLog log = uploaded.orElse(RemoteLog.NONE);
        return new TieredRow(
                id.topic(),
                id.partition(),
                localStart,
                localBytes,
                uploaded.map(RemoteLog::endOffset).orElse(-1L),
                log.sizeInBytes(),
                log.inheritedBytes(),
                log.segmentCount(),
                upload == null ? -1 : upload.lagBytes(),
                upload == null ? "" : message(upload.failure()),
                restorePointAgeMs(image));
    }

    private static String message(UploadStatus.@Nullable Failure failure) {
        return failure == null ? "" : failure.message();
    }

    private static long restorePointAgeMs(ClusterImage image) {
        return image.remote()
                .restorePoints()
                .latest()
                .map(point -> Math.max(0, System.currentTimeMillis() - point.timeMs()))
                .orElse(-1L);
    }

    /** @param checks whether to check the store, and to wait a moment for the result */
    public StoreRow store(boolean checks) {
        if (sources.isEmpty()) {
            return StoreRow.withoutStore(replicas.brokerId());
        }
        TieringSources parts = sources.get();
        Optional<String> problem = checks
                ? parts.check()
                        .run()
                        .thenApply(Optional::of)
                        .completeOnTimeout(Optional.empty(), CHECK_WAIT_MS, TimeUnit.MILLISECONDS)
                        .join()
                : Optional.of(parts.check().lastProblem());
        List<Requests> requests = parts.store().requests();
        Optional<TieredTotals> totals = TieredTotals.of(ledPartitions());
        Optional<RestorePointStatus> points = parts.restorePoints().get();
        return new StoreRow(
                replicas.brokerId(),
                parts.store().url(),
                problem.isEmpty(),
                problem.orElse(""),
                requests.stream().mapToLong(Requests::count).sum(),
                requests.stream().mapToLong(Requests::errors).sum(),
                totals.map(TieredTotals::remoteBytes).orElse(0L),
                totals.map(TieredTotals::uploadLagBytes).orElse(0L),
                message(parts.uploads().get().lastFailure()),
                recentReadError(),
                losses().stream()
                        .filter(ObjectLoss::needed)
                        .map(ObjectLoss::finding)
                        .findFirst()
                        .orElse(""),
                restorePointAgeMs(image.get()),
                parts.settings().get().restorePointIntervalMs(),
                points.flatMap(RestorePointStatus::lastError).orElse(""),
                points.flatMap(RestorePointStatus::unknownHistory).orElse(""),
                parts.transport().recentFailure().orElse(""),
                unsavedConnectors(image.get()));
    }

    /** An operator who has set the key, to either value, has decided. */
    private static String unsavedConnectors(ClusterImage image) {
        return image.topics().keySet().stream()
                .filter(ConnectTopics::hasConfigs)
                .filter(topic -> !image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                        .containsKey(TopicConfigs.RESTORE_POINT_ENABLE))
                .min(Comparator.naturalOrder())
                .orElse("");
    }

    private String recentReadError() {
        return replicas.reads()
                .status()
                .lastFailure()
                .filter(failure -> System.currentTimeMillis() - failure.timeMs() < RECENT_MS)
                .map(failure -> failure.message())
                .orElse("");
    }

    public List<ObjectLoss> losses() {
        return sources.map(parts -> parts.objects().losses()).orElse(List.of());
    }
}
