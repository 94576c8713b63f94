package io.millrace.restore;

import io.millrace.coordinator.transaction.CommitHold;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.restore.PackWriter;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailUpload;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * This broker's part of one restore point. The steps block, and run one after the other, except that {@link #release} and {@link
 * #cancel} may come at any time. Their threads are never interrupted, since that would close the files of logs.
 */
final class LocalPoint {
    /** After this time commits proceed, whatever has happened to the directing broker. */
    static final long HOLD_MS_MAX = 5_000;

    private static final long PREPARE_MS_MAX = 20_000;
    private static final long MARKERS_MS_MAX = 1_000;
    private static final long MARKERS_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final PointSources sources;
    private final PointRequest task;
    private final BiPredicate<ClusterImage, TopicImage> covered;
    private final Map<TopicIdPartition, String> problems = new ConcurrentHashMap<>();
    private final Map<TopicIdPartition, TailUpload.Cut> cuts = new ConcurrentHashMap<>();
    private final Queue<SavedGroup> groups = new ConcurrentLinkedQueue<>();
    private volatile CommitHold.@Nullable Held held;
    private volatile boolean released;
    private volatile boolean cancelled;

    /** @param covered selects the topics whose transactions and groups count */
    LocalPoint(PointSources sources, PointRequest task, BiPredicate<ClusterImage, TopicImage> covered) {
        this.covered = covered;
        this.sources = sources;
        this.task = task;
    }

    long number() {
        return task.number();
    }

    PointReport report() {
        return PointReport.of(problems);
    }

    void prepare() {
        Deadline deadline = Deadline.in(PREPARE_MS_MAX);
        deadline.await(sources.metadata().latest());
        Map<TopicIdPartition, CompletableFuture<PartitionLog>> logs = new HashMap<>();
        task.leaderEpochs()
                .keySet()
                .forEach(id -> attempt(List.of(id), () -> {
                    Partition partition = led(id);
                    if (!PointCoverage.isShard(id)) {
                        logs.put(id, partition.logAfterTruncation().thenCompose(_ -> partition.log()));
                    }
                }));
        logs.forEach((id, log) -> attempt(List.of(id), () -> deadline.await(log)));
        attempt(
                shards(PointCoverage::isGroupShard),
                () -> groups.addAll(new GroupOffsetsReader(sources, covered, deadline).shareGroups()));
    }

    void hold() {
        List<TopicIdPartition> shards = shards(PointCoverage::isTransactionShard);
        if (shards.isEmpty()) {
            return;
        }
        held = sources.transactions().commitHold().start(HOLD_MS_MAX);
        Deadline deadline = Deadline.in(MARKERS_MS_MAX);
        Map<TopicIdPartition, Boolean> unfinished = unfinishedCommits(shards, deadline);
        while (unfinished.containsValue(true) && !deadline.hasPassed()) {
            LockSupport.parkNanos(MARKERS_CHECK_NANOS);
            unfinished = unfinishedCommits(shards, Deadline.in(MARKERS_MS_MAX));
        }
        unfinished.keySet().forEach(id -> problems.putIfAbsent(id, "a committed transaction lacks its marker there"));
        if (released) {
            release();
        }
    }

    /** Returns the partitions of the point that lack a commit marker, and whether they have a leader that can write it. */
    private Map<TopicIdPartition, Boolean> unfinishedCommits(List<TopicIdPartition> shards, Deadline deadline) {
        Map<TopicIdPartition, CompletableFuture<Set<TopicPartition>>> responses = new HashMap<>();
        shards.stream()
                .filter(shard -> !problems.containsKey(shard))
                .forEach(shard -> responses.put(shard, sources.transactions().unfinishedCommits(shard.partition())));
        Set<TopicPartition> partitions = new HashSet<>();
        responses.forEach(
                (shard, response) -> attempt(List.of(shard), () -> partitions.addAll(deadline.await(response))));
        ClusterImage image = sources.metadata().image();
        Map<TopicIdPartition, Boolean> unfinished = new HashMap<>();
        for (TopicPartition partition : partitions) {
            image.topic(partition.topic()).ifPresent(topic -> {
                TopicIdPartition id = PointCoverage.id(topic, partition.partition());
                if (image.has(id) && (covered.test(image, topic) || PointCoverage.isGroupShard(id))) {
                    unfinished.put(id, topic.partitions().get(id.partition()).hasLeader());
                }
            });
        }
        return unfinished;
    }

    void readGroups() {
        attempt(
                shards(PointCoverage::isGroupShard),
                () -> groups.addAll(
                        new GroupOffsetsReader(sources, covered, Deadline.in(HOLD_MS_MAX)).consumerGroups()));
    }

    void readEnds() {
        for (SavedPartition previous : task.previous()) {
            attempt(List.of(previous.id()), () -> {
                Partition partition = led(previous.id());
                PartitionLog log = partition.logIfOpen();
                long end = partition.highWatermark().offset();
                if (log == null
                        || partition.isBehindEarlierLeader()
                        || end < previous.remote().map(RemoteLog::endOffset).orElse(0L)) {
                    throw new KafkaException("its new leader does not know the high watermark yet");
                }
                cuts.put(previous.id(), TailUpload.Cut.of(log, end));
            });
        }
    }

    void release() {
        released = true;
        CommitHold.Held hold = held;
        if (hold != null && !hold.release()) {
            shards(PointCoverage::isTransactionShard)
                    .forEach(shard -> problems.putIfAbsent(
                            shard, "the point would have delayed commits for more than " + HOLD_MS_MAX + " ms"));
        }
    }

    /** Runs one of the steps before the last. */
    PointReport run(PointRequest.Step step) {
        switch (step) {
            case PREPARE -> prepare();
            case HOLD -> hold();
            case READ_GROUPS -> readGroups();
            case READ_ENDS -> readEnds();
            case RELEASE -> release();
            case UPLOAD -> throw new IllegalArgumentException("The last step depends on the purpose");
        }
        return report();
    }

    /** Returns the ends and the groups that were read, without any records. */
    PointReport ends() {
        List<SavedPartition> ends = cuts.entrySet().stream()
                .map(cut -> new SavedPartition(
                        cut.getKey(),
                        Math.min(
                                cut.getValue().log().logStartOffset(),
                                cut.getValue().endOffset()),
                        cut.getValue().endOffset(),
                        cut.getValue().lastLeaderEpoch(),
                        Optional.empty(),
                        List.of(),
                        Optional.empty()))
                .toList();
        return new PointReport(true, Map.copyOf(problems), ends, List.copyOf(groups));
    }

    boolean isCancelled() {
        return cancelled;
    }

    void cancel() {
        cancelled = true;
        release();
    }

    /** Compacted logs come first, since compaction may replace their records with later ones. */
    PointReport upload(PackWriter packs, TailUpload.RemoteChunks remote) throws IOException {
        TailUpload upload = new TailUpload(packs, task.sparsePacks(), remote, this::isCancelled);
        List<SavedPartition> saved = new ArrayList<>();
        for (boolean compacted : List.of(true, false)) {
            for (SavedPartition previous : task.previous()) {
                TailUpload.Cut cut = cuts.get(previous.id());
                if (cut != null && (!compacted || cut.log().config().cleanup().compacts())) {
                    cuts.remove(previous.id());
                    try {
                        saved.add(upload.save(previous, cut));
                    } catch (KafkaException e) {
                        addProblem(previous.id(), e);
                    }
                }
            }
        }
        packs.finish();
        return new PointReport(true, Map.copyOf(problems), saved, List.copyOf(groups));
    }

    private Partition led(TopicIdPartition id) {
        Partition partition = sources.replicas().partition(id.topic(), id.partition());
        Errors error = partition == null || !partition.id().equals(id)
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : partition.check(task.leaderEpochs().getOrDefault(id, -1));
        if (partition == null || error != Errors.NONE) {
            throw new KafkaException("its leader answers " + error);
        }
        return partition;
    }

    private List<TopicIdPartition> shards(Predicate<TopicIdPartition> kind) {
        return task.leaderEpochs().keySet().stream().filter(kind).toList();
    }

    /** Runs work for some partitions. Its failure becomes their problem. */
    private void attempt(List<TopicIdPartition> partitions, Runnable work) {
        try {
            if (!partitions.isEmpty()) {
                work.run();
            }
        } catch (KafkaException e) {
            partitions.forEach(id -> addProblem(id, e));
        }
    }

    private void addProblem(TopicIdPartition id, KafkaException cause) {
        problems.putIfAbsent(id, String.valueOf(cause.getMessage()));
    }
}
