package io.millrace.simulation;

import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.check.ReplicaChecker;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Flips bits of committed batches and makes sectors unreadable, on any replica of any topic. Each offset is damaged on one replica at
 * most, so that all records can be repaired.
 */
final class DamageInjector {
    private static final int BATCH_RECORDS_MAX = 8;

    /** Most random choices find no suitable batch. */
    private static final int ATTEMPTS_MAX = 20;

    private final Cluster cluster;
    private final Timeline timeline;
    private final Random random;
    private final ReplicaChecker replicas;
    private final Map<TopicIdPartition, BitSet> damagedOffsets = new LinkedHashMap<>();
    private boolean ended;
    private int injected;

    private record Batch(int position, int size, long baseOffset, long lastOffset) {}

    DamageInjector(Cluster cluster, ReplicaChecker replicas) {
        this.replicas = replicas;
        this.cluster = cluster;
        timeline = cluster.timeline();
        random = timeline.random();
    }

    /** Damages a replica if one is suitable, and schedules the next attempt. */
    void start() {
        if (!ended) {
            try {
                int before = injected;
                for (int i = 0; i < ATTEMPTS_MAX && injected == before; i++) {
                    damage(cluster.hosts().get(random.nextInt(cluster.hosts().size())));
                }
            } catch (IOException e) {
                cluster.trace().add("no damage is added: %s", e);
            }
        }
        timeline.after(timeline.between(20 * Timeline.MILLIS, 500 * Timeline.MILLIS), this::start);
    }

    void stop() {
        ended = true;
    }

    private void damage(SimulatedHost host) throws IOException {
        Broker broker = host.broker();
        List<TopicImage> topics = cluster.quorum().latest().topics().values().stream()
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
        TopicImage topic = topics.get(random.nextInt(topics.size()));
        int index = random.nextInt(topic.partitions().size());
        Partition partition = broker == null ? null : broker.replicas().partition(topic.name(), index);
        if (partition == null
                || !(partition.logIfOpen() instanceof RelocatableLog log)
                || log.current().state().segments().isEmpty()) {
            return;
        }
        LogState state = log.current().state();
        SegmentList segments = state.segments();
        int chosen = random.nextInt(segments.size());
        Segment segment = segments.get(chosen);
        long safeEnd = safeEnd(partition.id(), topic.partitions().get(index), state);
        replicas.watch(partition.id());
        BitSet damaged = damagedOffsets.computeIfAbsent(partition.id(), _ -> new BitSet());
        long end = segments.endOf(chosen, Long.MAX_VALUE);
        if (end <= Math.min(safeEnd, state.recoveryPoint().segmentBaseOffset())
                && segment.sizeInBytes() > 0
                && random.nextBoolean()) {
            // The checks read in blocks that are larger than these segments.
            if (take(damaged, segment.baseOffset(), end)) {
                cluster.trace()
                        .add(
                                "a sector of %s on broker %d becomes unreadable",
                                segment.log().path(), host.id());
                host.disk().makeUnreadable(segment.log().path(), random.nextInt(segment.sizeInBytes()));
            }
            return;
        }
        List<Batch> batches = batches(segment);
        int safe = (int)
                batches.stream().filter(batch -> batch.lastOffset() < safeEnd).count();
        if (safe > 0) {
            // A replica cannot tell which offsets beside a damaged batch compaction has removed.
            int at = random.nextInt(safe);
            Batch batch = batches.get(at);
            long from = at == 0 ? segment.baseOffset() : batches.get(at - 1).lastOffset() + 1;
            long to = at + 1 < batches.size()
                    ? batches.get(at + 1).baseOffset()
                    : Math.min(end, state.end().offset());
            if (take(damaged, from, to)) {
                flip(host, segment, batch);
            }
        }
    }

    /**
     * Returns the end of the offsets that three replicas have on their disks, and that a durable batch follows. A damaged last batch cannot be told
     * from an interrupted write.
     */
    private long safeEnd(TopicIdPartition id, PartitionImage image, LogState own) {
        long end = Math.min(own.committed(), own.durable().offset()) - BATCH_RECORDS_MAX;
        int copies = 0;
        for (int replica : image.replicas()) {
            Broker broker = cluster.hosts().get(replica).broker();
            PartitionLog log = broker == null ? null : broker.logs().opened(id).orElse(null);
            if (log instanceof RelocatableLog other && image.inSync().contains(replica)) {
                boolean isOnDisk = other.config().durability() == LogConfig.Durability.DISK;
                end = Math.min(
                        end,
                        (isOnDisk ? other.durableEnd() : other.current().state().flushed()).offset());
                copies++;
            }
        }
        return copies >= SimulationPlan.REPLICATION_FACTOR ? end : 0;
    }

    /** Base offset and leader epoch stay: no client could notice a change of them before the broker does. */
    private void flip(SimulatedHost host, Segment segment, Batch batch) throws IOException {
        int at = timeline.oneIn(5)
                ? RecordBatchFormat.LENGTH + random.nextInt(Integer.BYTES)
                : random.nextInt(RecordBatchFormat.MAGIC, batch.size());
        cluster.trace()
                .add(
                        "byte %d of the batch at offset %d in %s on broker %d changes",
                        at, batch.baseOffset(), segment.log().path(), host.id());
        host.disk().flipBit(segment.log().path(), batch.position() + at, random.nextInt(Byte.SIZE));
    }

    private boolean take(BitSet damaged, long from, long to) {
        boolean isFree = damaged.get((int) from, (int) to).isEmpty();
        if (isFree) {
            damaged.set((int) from, (int) to);
            injected++;
        }
        return isFree;
    }

    /** Returns the batches before the first damage. */
    private static List<Batch> batches(Segment segment) throws IOException {
        return segment.log().using(file -> {
            List<Batch> batches = new ArrayList<>();
            BatchCursor cursor = new BatchCursor(file, 0, segment.sizeInBytes(), BatchCursor.SCAN_BYTES);
            while (cursor.next() && cursor.hasValidChecksum()) {
                batches.add(
                        new Batch(cursor.position(), cursor.sizeInBytes(), cursor.baseOffset(), cursor.lastOffset()));
            }
            return batches;
        });
    }
}
