package io.millrace.remote.verify;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.ObjectRewrites;
import io.millrace.remote.log.RemoteLogCheck;
import io.millrace.remote.log.RemoteLogCheck.Depth;
import io.millrace.remote.log.UnreadableRange;
import io.millrace.remote.upload.CopyQuota;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and repairs the objects of one partition, and keeps the findings. The leader covers the whole remote log, and a follower the
 * part that it could upload again. Safe for any thread. Checks block, and may run at the same time.
 */
final class ReplicaObjects {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaObjects.class);

    /** Ends a check before an eviction, so that a large backlog frees the disk in steps and partitions take turns. */
    private static final long EVICTION_STEP_BYTES = 1L << 30;

    private final CheckEnvironment environment;
    private final TopicIdPartition id;
    private final String folder;
    private final BooleanSupplier isClosed;
    private final AtomicBoolean replacing = new AtomicBoolean();
    private volatile List<UnreadableRange> findings = List.of();
    private volatile @Nullable Listed listed;

    /** @param readableEnd the end of the checked records that precede the first finding */
    record Result(long readableEnd, int faults, int repaired, Set<String> folders) {}

    /** @param hasFinding whether a bad object follows the confirmed records */
    record Evictable(long endOffset, boolean hasFinding) {}

    /** The state at the last {@link #checkIfChanged}. */
    private record Listed(RemoteLog log, int leader, Set<String> folders, long digest) {}

    /** The partition in one image. */
    private record View(RemoteLog log, long version, int leader, int leaderEpoch) {}

    ReplicaObjects(CheckEnvironment environment, TopicIdPartition id, String folder, BooleanSupplier isClosed) {
        this.environment = environment;
        this.id = id;
        this.folder = folder;
        this.isClosed = isClosed;
    }

    TopicIdPartition id() {
        return id;
    }

    /** Whether this broker still has the replica, and its objects are still in the same folder. */
    boolean isIn(ClusterImage image) {
        return image.has(id)
                && partition(image).replicas().contains(environment.brokerId())
                && image.remote()
                        .topic(id.topicId())
                        .filter(topic -> topic.folder(id.partition()).equals(folder))
                        .isPresent();
    }

    private PartitionImage partition(ClusterImage image) {
        return image.topic(id.topicId()).orElseThrow().partitions().get(id.partition());
    }

    private View view() {
        ClusterImage image = environment.metadata().image();
        return image.remote()
                .partition(id.topicId(), id.partition())
                .filter(_ -> isIn(image))
                .map(remote -> new View(
                        remote.current().log(),
                        remote.current().version(),
                        partition(image).leader(),
                        partition(image).leaderEpoch()))
                .orElse(new View(RemoteLog.NONE, -1, -1, -1));
    }

    /** Leaves out the records that were deleted since their check. */
    List<UnreadableRange> findings() {
        RemoteLog log = view().log();
        return findings.stream()
                .filter(range -> range.overlaps(log.startOffset(), log.endOffset()))
                .toList();
    }

    /** Looks for the objects, unless they were all there and neither the pointer nor their listing has changed. */
    void checkIfChanged(FolderDigests digests) throws IOException {
        View view = view();
        Listed before = listed;
        Set<String> folders = before == null ? Set.of(folder) : before.folders();
        if (!new Listed(view.log(), view.leader(), folders, digests.of(folders)).equals(before)
                || !findings().isEmpty()) {
            Result result = check(Depth.LISTING, bytes -> bytes);
            listed = result.faults() > 0
                    ? null
                    : new Listed(view.log(), view.leader(), result.folders(), digests.of(result.folders()));
        }
    }

    boolean isLeader() {
        return view().leader() == environment.brokerId();
    }

    /** Checks the objects of the first local segments in a range. */
    Evictable checkBeforeEviction(long fromOffset, long toOffset) throws IOException {
        PartitionLog local = CheckEnvironment.await(environment.logs().apply(id));
        List<LocalSegment> segments = local.segmentsFrom(local.localStartOffset()).stream()
                .filter(segment -> segment.endOffset() > fromOffset)
                .toList();
        if (segments.isEmpty()) {
            return new Evictable(fromOffset, false);
        }
        long start = segments.getFirst().startOffset();
        long firstEnd = Math.min(toOffset, segments.getFirst().endOffset());
        // While a finding blocks the eviction, the records behind it need no download.
        if (findings().stream().anyMatch(range -> range.overlaps(start, firstEnd))
                && check(Depth.INDEXES, start, firstEnd, this::untilClosed).readableEnd() < firstEnd) {
            return new Evictable(start, true);
        }
        boolean downloads = environment.settings().get().downloads();
        long end = downloads ? Math.min(toOffset, stepEnd(segments)) : toOffset;
        long readableEnd = check(downloads ? Depth.RECORDS : Depth.INDEXES, start, end, this::untilClosed)
                .readableEnd();
        return new Evictable(readableEnd, readableEnd < end);
    }

    private static long stepEnd(List<LocalSegment> segments) {
        long bytes = 0;
        for (LocalSegment segment : segments) {
            bytes += segment.sizeInBytes();
            if (bytes >= EVICTION_STEP_BYTES) {
                return segment.endOffset();
            }
        }
        return Long.MAX_VALUE;
    }

    private InputStream untilClosed(InputStream download) {
        return new CopyQuota(() -> Long.MAX_VALUE, environment.nanoTime()).limit(download, isClosed);
    }

    /** Checks all that this replica covers. */
    Result check(Depth depth, UnaryOperator<InputStream> downloads) throws IOException {
        return check(depth, 0, Long.MAX_VALUE, downloads);
    }

    private Result check(Depth depth, long fromOffset, long toOffset, UnaryOperator<InputStream> downloads)
            throws IOException {
        if (view().log().isEmpty()) {
            return new Result(view().log().endOffset(), 0, 0, Set.of());
        }
        PartitionLog local = CheckEnvironment.await(environment.logs().apply(id));
        View view = view();
        boolean leads = view.leader() == environment.brokerId();
        boolean isWhole = toOffset == Long.MAX_VALUE;
        long from = isWhole && (leads || view.leader() < 0) ? 0 : Math.max(fromOffset, local.localStartOffset());
        var rewrites = new ObjectRewrites(
                environment.store(),
                folder,
                view.version(),
                local,
                bytes -> environment
                        .quota()
                        .limit(
                                bytes,
                                () -> isClosed.getAsBoolean() || view().log().isEmpty()),
                environment::hasUnknownHistory);
        List<UnreadableRange> earlier = findings();
        RemoteLogCheck check =
                new RemoteLogCheck(environment.store(), view.log(), depth, downloads).repairing(rewrites, earlier);
        List<UnreadableRange> found = check.run(from, toOffset);
        if (!found.isEmpty()) {
            var _ = CheckEnvironment.await(
                    environment.metadata().latest()); // the objects of an old pointer may be deleted
            String manifest = view.log().manifest();
            boolean lacksManifest = found.getFirst().key().equals(manifest);
            int replaced = lacksManifest && leads && view.equals(view()) && replace(rewrites, view) ? 1 : 0;
            if (lacksManifest && !view().log().manifest().equals(manifest)) {
                Result next = check(depth, fromOffset, toOffset, downloads);
                return new Result(
                        next.readableEnd(), next.faults() + replaced, next.repaired() + replaced, next.folders());
            }
        }
        update(
                earlier.stream()
                        .filter(range -> isWhole || (range.startOffset() >= from && range.endOffset() <= toOffset))
                        .toList(),
                found);
        long end = found.stream()
                .filter(range -> range.endOffset() > from)
                .mapToLong(UnreadableRange::startOffset)
                .min()
                .orElse(view.log().endOffset());
        return new Result(Math.min(end, toOffset), check.faults(), check.repaired(), check.folders());
    }

    private boolean replace(ObjectRewrites rewrites, View view) throws IOException {
        if (!replacing.compareAndSet(false, true)) {
            return false;
        }
        try {
            return new LogReplacement(environment, rewrites, view.leaderEpoch()).replace(view.log());
        } finally {
            replacing.set(false);
        }
    }

    /** @param checked the earlier findings that the check has covered. Others stay, such as those of a check at the same time */
    private synchronized void update(List<UnreadableRange> checked, List<UnreadableRange> found) {
        List<UnreadableRange> before = findings();
        List<UnreadableRange> next = new ArrayList<>(before);
        next.removeAll(checked);
        for (UnreadableRange range : found) {
            if (next.stream().noneMatch(kept -> kept.overlaps(range.startOffset(), range.endOffset()))) {
                next.add(range);
            }
        }
        next.sort(Comparator.comparingLong(UnreadableRange::startOffset));
        findings = List.copyOf(next);
        findings().stream()
                .filter(range -> !before.contains(range))
                .map(range -> ObjectLoss.of(id.topicPartition(), range))
                .forEach(loss -> LOG.warn("{} {}", loss.finding(), loss.action()));
    }
}
