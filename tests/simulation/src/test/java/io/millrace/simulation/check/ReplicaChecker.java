package io.millrace.simulation.check;

import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.recovery.IntactBatches;
import io.millrace.storage.segment.BatchCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Compares the committed records of the replicas of a partition. Reads the files, so that it makes no broker notice damage. */
public final class ReplicaChecker {
    private final Cluster cluster;
    private final Map<String, RecordChecker> records;

    /** The partitions to compare, each with the offset that all its replicas must have reached. */
    private final Map<TopicIdPartition, Long> watched = new LinkedHashMap<>();

    /** @param records the checkers of the topics whose records may be deleted */
    public ReplicaChecker(Cluster cluster, Map<String, RecordChecker> records) {
        this.cluster = cluster;
        this.records = records;
    }

    public void watch(TopicIdPartition id) {
        watched.putIfAbsent(id, 0L);
    }

    /** From now on, requires each replica to have all records that are committed now. */
    public void watchAll() {
        for (TopicImage topic : new TreeMap<>(cluster.quorum().latest().topics()).values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                TopicIdPartition id = new TopicIdPartition(topic.id(), index, topic.name());
                watched.merge(
                        id,
                        openLogs(id).values().stream()
                                .mapToLong(SegmentedLog::committed)
                                .max()
                                .orElse(0),
                        Math::max);
            }
        }
    }

    /** Describes the replicas that are damaged, lack records, or differ from another one. */
    public List<String> differences() {
        List<String> problems = new ArrayList<>();
        watched.forEach((id, committed) -> {
            try {
                difference(id, committed).ifPresent(problem -> problems.add(id.topicPartition() + " " + problem));
            } catch (IOException e) {
                problems.add(id.topicPartition() + " is damaged: " + e.getMessage());
            }
        });
        return problems;
    }

    private Optional<String> difference(TopicIdPartition id, long committed) throws IOException {
        Optional<PartitionImage> image = cluster.quorum()
                .latest()
                .topic(id.topicId())
                .map(topic -> topic.partitions().get(id.partition()));
        if (image.isEmpty() || !image.get().recovery().damaged().isEmpty()) {
            return Optional.of("is deleted, or has a replica that is reported as damaged");
        }
        Map<Integer, SegmentedLog> logs = openLogs(id);
        for (int replica : committed > 0 ? image.get().replicas() : List.<Integer>of()) {
            SegmentedLog log = logs.get(replica);
            if (log == null
                    || log.state().durable().offset() < committed
                    || (!isCompacted(log) && log.state().localStartOffset() > highestStart(id))) {
                return Optional.of("lacks records on broker " + replica);
            }
        }
        long start = logs.values().stream()
                .mapToLong(log -> log.state().localStartOffset())
                .max()
                .orElse(0);
        long end =
                logs.values().stream().mapToLong(SegmentedLog::committed).min().orElse(0);
        Set<Object> contents = new HashSet<>();
        for (SegmentedLog log : logs.values()) {
            Disk disk = log.volume().disk();
            contents.add(
                    isCompacted(log)
                            ? latestOffsets(contents(disk, log.state(), 0, Long.MAX_VALUE))
                            : contents(disk, log.state(), start, Math.max(end, committed)));
        }
        return contents.size() > 1 ? Optional.of("has replicas that differ") : Optional.empty();
    }

    /** Such replicas differ in their starts, and in the older values that they still have. */
    private static boolean isCompacted(SegmentedLog log) {
        return log.config().cleanup().compacts();
    }

    /** Only deleted and uploaded records may be missing at the start of a log. */
    private long highestStart(TopicIdPartition id) {
        RecordChecker checker = records.get(id.topic());
        RemoteLog remote = cluster.quorum()
                .latest()
                .remote()
                .log(id.topicId(), id.partition())
                .orElse(RemoteLog.NONE);
        return Math.max(remote.endOffset(), checker == null ? 0 : checker.deletionRequested(id.partition()));
    }

    /** Leaves out former replicas, which may still have the records that an unclean election has replaced. */
    private Map<Integer, SegmentedLog> openLogs(TopicIdPartition id) {
        Map<Integer, SegmentedLog> logs = new TreeMap<>();
        for (SimulatedHost host : cluster.hosts()) {
            Broker broker = host.broker();
            if (broker != null && broker.replicas().partition(id.topic(), id.partition()) != null) {
                broker.logs().opened(id).ifPresent(log -> logs.put(host.id(), ((RelocatableLog) log).current()));
            }
        }
        return logs;
    }

    /** Returns the last offset of each key, without open and aborted transactions. Compaction does not change it. */
    private static Map<ByteBuffer, Long> latestOffsets(List<ByteBuffer> batches) {
        Map<ByteBuffer, Long> offsets = new HashMap<>();
        Map<Long, Map<ByteBuffer, Long>> open = new HashMap<>();
        for (ByteBuffer batch : batches) {
            Map<ByteBuffer, Long> target = RecordBatchFormat.isTransactional(batch, 0)
                    ? open.computeIfAbsent(RecordBatchFormat.producerId(batch, 0), _ -> new HashMap<>())
                    : offsets;
            for (var record : MemoryRecords.readableRecords(batch).records()) {
                if (!RecordBatchFormat.isControl(batch, 0)) {
                    target.put(record.key(), record.offset());
                    continue;
                }
                if (ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT) {
                    target.forEach((key, offset) -> offsets.merge(key, offset, Math::max));
                }
                target.clear();
            }
        }
        return offsets;
    }

    private static List<ByteBuffer> contents(Disk disk, LogState log, long start, long end) throws IOException {
        List<ByteBuffer> contents = new ArrayList<>();
        SegmentList segments = log.segments();
        for (int i = 0; i < segments.size(); i++) {
            try (var batches = IntactBatches.from(
                    disk, segments.get(i), 0, segments.endOf(i, log.end().offset()))) {
                while (batches.next()) {
                    BatchCursor batch = batches.batch();
                    if (batch.baseOffset() >= start && batch.lastOffset() < end) {
                        contents.add(ByteBuffer.allocate(batch.sizeInBytes())
                                .put(batch.batch())
                                .flip());
                    }
                }
                if (batches.found().stream().anyMatch(range -> range.lastOffset() >= log.localStartOffset())) {
                    throw new IOException(batches.found().toString());
                }
            }
        }
        return contents;
    }
}
