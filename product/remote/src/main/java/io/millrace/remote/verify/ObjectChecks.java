package io.millrace.remote.verify;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.remote.RemoteTopic;
import io.millrace.remote.log.RemoteLogCheck.Depth;
import io.millrace.remote.upload.CopyQuota;
import io.millrace.storage.Tiering.EvictionGuard;
import io.millrace.system.BlockingPool;
import io.millrace.system.IoConsumer;
import io.millrace.system.IoRunnable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one broker's checks of the object store: before an eviction, with each restore point, in the background, and on request. Safe
 * for any thread; no method blocks.
 */
public final class ObjectChecks implements EvictionGuard, MetadataLog.ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectChecks.class);
    private static final int EVICTION_THREADS = 8;
    private static final int REQUESTS_RUNNING_MAX = 2;
    private static final int REQUESTS_KEPT_MAX = 16;
    private static final int FAILURES_MAX = 3;

    /** Findings are in memory only, so the first background pass does not wait for a whole interval. */
    private static final long FIRST_PASS_MS = 600_000;

    private final CheckEnvironment environment;
    private final Map<TopicIdPartition, ReplicaObjects> replicas = new ConcurrentHashMap<>();
    private final PointObjects points;
    private final EvictionChecks evictions;

    // Their threads are never interrupted, since that would close the files of logs.
    private final BlockingPool evictionThreads = new BlockingPool("remote-eviction-check", EVICTION_THREADS);
    private final BlockingPool passThreads = new BlockingPool("remote-check", REQUESTS_RUNNING_MAX + 2);

    private final Map<Long, RequestedCheck> requests = new LinkedHashMap<>();
    private final AtomicBoolean passing = new AtomicBoolean();
    private final AtomicBoolean downloading = new AtomicBoolean();
    private final AtomicBoolean hasNewPoint = new AtomicBoolean();
    private volatile long passNanos;
    private volatile boolean hasPassed;
    private volatile boolean closed;

    public ObjectChecks(CheckEnvironment environment) {
        this.environment = environment;
        this.points = new PointObjects(environment);
        this.evictions = new EvictionChecks(task -> execute(evictionThreads, task), environment.nanoTime());
        this.passNanos = environment.nanoTime().getAsLong();
    }

    private static void execute(Executor threads, Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException shutdown) {
            LOG.debug("The broker is shutting down: checks of the object store end");
        }
    }

    private ReplicaObjects replica(ClusterImage image, RemoteTopic topic, TopicIdPartition id) {
        return Objects.requireNonNull(replicas.compute(
                id,
                (_, present) -> present != null && present.isIn(image)
                        ? present
                        : new ReplicaObjects(environment, id, topic.folder(id.partition()), () -> closed)));
    }

    /** Returns this broker's replicas of partitions with a pointer. */
    private List<ReplicaObjects> replicas(Predicate<String> topics) {
        ClusterImage image = environment.metadata().image();
        List<ReplicaObjects> found = new ArrayList<>();
        image.remote()
                .topics()
                .forEach((id, remote) -> image.topic(id)
                        .filter(topic -> topics.test(topic.name()))
                        .ifPresent(topic -> {
                            for (int index : remote.partitions().keySet()) {
                                if (topic.partitions().get(index).replicas().contains(environment.brokerId())) {
                                    found.add(replica(image, remote, new TopicIdPartition(id, index, topic.name())));
                                }
                            }
                        }));
        return found;
    }

    @Override
    public long confirmedEnd(TopicIdPartition partition, long startOffset, long endOffset) {
        ClusterImage image = environment.metadata().image();
        return image.remote()
                .topic(partition.topicId())
                .filter(_ -> !closed)
                .map(topic -> evictions.confirmedEnd(replica(image, topic, partition), startOffset, endOffset))
                .orElse(startOffset);
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (!before.remote()
                .restorePoints()
                .latest()
                .equals(after.remote().restorePoints().latest())) {
            hasNewPoint.set(true);
        }
    }

    /** Starts the pass for a new restore point, or the background pass, if one is due. */
    public void tick() {
        long intervalMs = environment.settings().get().intervalMs();
        ClusterImage image = environment.metadata().image();
        replicas.values().removeIf(replica -> !replica.isIn(image));
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(environment.nanoTime().getAsLong() - passNanos);
        boolean isDue = intervalMs >= 0 && elapsedMs >= (hasPassed ? intervalMs : Math.min(intervalMs, FIRST_PASS_MS));
        if ((isDue || hasNewPoint.get()) && passing.compareAndSet(false, true)) {
            hasNewPoint.set(false);
            execute(passThreads, () -> run(isDue ? this::runBackgroundPass : this::runPointPass, passing));
        }
    }

    private void run(IoRunnable pass, AtomicBoolean running) {
        try {
            pass.run();
        } catch (IOException e) {
            if (!closed) {
                LOG.info("Cannot check the objects in the store. The next pass tries again. {}", e.getMessage());
            }
        } finally {
            running.set(false);
        }
    }

    private void runPointPass() throws IOException {
        FolderDigests digests = new FolderDigests(environment.store());
        checkReplicas(replica -> replica.checkIfChanged(digests));
    }

    private void runBackgroundPass() throws IOException {
        passNanos = environment.nanoTime().getAsLong();
        hasPassed = false;
        checkReplicas(replica -> replica.check(Depth.INDEXES, bytes -> bytes));
        if (directsPoints()) {
            points.check(false, bytes -> bytes);
        }
        hasPassed = true;
        if (downloadsInBackground() && downloading.compareAndSet(false, true)) {
            execute(passThreads, () -> run(this::runDownloadPass, downloading));
        }
    }

    private boolean downloadsInBackground() {
        CheckSettings settings = environment.settings().get();
        return !closed && settings.downloads() && settings.intervalMs() >= 0;
    }

    /** Can take days, so the other passes do not wait for it. */
    private void runDownloadPass() throws IOException {
        var rate = new CopyQuota(() -> environment.settings().get().bytesPerSecond(), environment.nanoTime());
        checkReplicas(replica -> {
            if (replica.isLeader() && downloadsInBackground()) {
                var _ = replica.check(Depth.RECORDS, bytes -> rate.limit(bytes, () -> !downloadsInBackground()));
            }
        });
    }

    /** Ends after several failures in a row. The order is random, so that they do not hide the same partitions each time. */
    private void checkReplicas(IoConsumer<ReplicaObjects> check) throws IOException {
        List<ReplicaObjects> all = replicas(_ -> true);
        Collections.shuffle(all);
        int failuresInRow = 0;
        for (int i = 0; i < all.size() && !closed; i++) {
            ReplicaObjects replica = all.get(i);
            try {
                check.accept(replica);
                failuresInRow = 0;
            } catch (IOException | KafkaException e) {
                if (++failuresInRow == Math.min(FAILURES_MAX, all.size())) {
                    throw new IOException(e.getMessage(), e);
                }
                LOG.info("Cannot check the objects of {}: {}", replica.id().topicPartition(), e.getMessage());
            }
        }
    }

    private boolean directsPoints() {
        return !closed && environment.metadata().image().isLowestActiveBroker(environment.brokerId());
    }

    /**
     * Starts a check, unless there is one with this id, and returns its progress.
     *
     * @param topic empty for all topics and the restore points
     */
    public synchronized RequestedCheck.Progress verify(long id, String topic, long bytesPerSecond, Depth depth) {
        RequestedCheck present = requests.get(id);
        if (present != null) {
            return present.progress();
        }
        if (requests.values().stream().filter(each -> !each.isFinished()).count() >= REQUESTS_RUNNING_MAX) {
            return new RequestedCheck.Progress(
                    0, 0, 0, 0, 0, "Other checks of the object store are running. Wait for their end");
        }
        for (var oldest = requests.values().iterator(); requests.size() >= REQUESTS_KEPT_MAX; ) {
            if (oldest.next().isFinished()) {
                oldest.remove();
            }
        }
        var check = new RequestedCheck(
                replicas(name -> topic.isEmpty() || topic.equals(name)), bytesPerSecond, environment.nanoTime());
        requests.put(id, check);
        execute(
                passThreads,
                () -> check.run(depth, Optional.of(points).filter(_ -> topic.isEmpty() && directsPoints())));
        return check.progress();
    }

    /** Returns what the checks have found since the start of this broker, and could not repair. */
    public List<ObjectLoss> losses() {
        return Stream.concat(
                        replicas.values().stream()
                                .flatMap(replica -> replica.findings().stream()
                                        .map(range -> ObjectLoss.of(replica.id().topicPartition(), range)))
                                .sorted(Comparator.comparing(ObjectLoss::topic)
                                        .thenComparingInt(ObjectLoss::partition)),
                        points.losses().stream())
                .toList();
    }

    /** Does not wait for the store. */
    @Override
    public synchronized void close() {
        closed = true;
        requests.values().forEach(RequestedCheck::stop);
        evictionThreads.shutdown();
        passThreads.shutdown();
    }
}
