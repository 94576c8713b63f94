package io.millrace.simulation.check;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Checks the logs of all brokers after each event. Only looks at what has changed. */
public final class LogChecker {
    /** Larger than any segment. A read returns at most one segment, so it always returns whole batches. */
    private static final int MAX_SEGMENT_BYTES = 8_192;

    private final Cluster cluster;
    private final RecordChecker records;
    private final Violations violations;
    private final String topic;
    private final int partitions;
    private final BatchListener listener;
    private final Map<Replica, CheckedLog> checked = new HashMap<>();
    private final Map<BatchId, Long> checksums = new HashMap<>();

    /** The highest log start offset of each partition. Records before it are deleted, so replicas may differ there. */
    private final Map<Integer, Long> logStartOffsets = new HashMap<>();

    private record Replica(int host, int partition) {}

    /** Identifies a batch: a leader writes each offset once in an epoch. */
    private record BatchId(int partition, int leaderEpoch, long baseOffset) {}

    /** The part of a log that was already checked. */
    private static final class CheckedLog {
        private final Partition partition;
        private final PartitionLog log;
        private long endOffset;
        private long highWatermark;
        private boolean isEmpty;

        CheckedLog(Partition partition, PartitionLog log) {
            this.partition = partition;
            this.log = log;
            this.endOffset = log.localStartOffset();
            this.highWatermark = Math.min(partition.highWatermark().offset(), endOffset);
        }
    }

    /** Receives each batch once, when the leader has written it. */
    public interface BatchListener {
        /** @param position start of the batch in the buffer */
        void onBatch(int broker, ByteBuffer batches, int position);

        /** The same for a broker that has missed the end of its leadership. It commits the batch only if its followers have missed that too. */
        default void onBatchOfFormerLeader(ByteBuffer batches, int position) {}
    }

    public LogChecker(Cluster cluster, String topic, int partitions, RecordChecker records, BatchListener listener) {
        this.cluster = cluster;
        this.records = records;
        this.violations = records.violations();
        this.topic = topic;
        this.partitions = partitions;
        this.listener = listener;
    }

    public void check() {
        for (SimulatedHost host : cluster.hosts()) {
            Broker broker = host.broker();
            if (broker != null
                    && broker.process().wasActive()
                    && !broker.process().hasEnded()) {
                for (int index = 0; index < partitions; index++) {
                    Partition partition = broker.replicas().partition(topic, index);
                    PartitionLog log = partition == null ? null : partition.logIfOpen();
                    if (partition != null && log != null) {
                        check(new Replica(host.id(), index), partition, log);
                    } else {
                        closed(new Replica(host.id(), index));
                    }
                }
            }
        }
    }

    /** A broker can commit records and lose the partition in one event. */
    private void closed(Replica replica) {
        CheckedLog last = checked.remove(replica);
        if (last != null && last.partition.highWatermark().offset() > last.highWatermark) {
            records.onUnreadable(
                    replica.partition(), last.partition.highWatermark().offset());
        }
    }

    private void check(Replica replica, Partition partition, PartitionLog log) {
        CheckedLog before = checked.get(replica);
        boolean hasMovedWhileEmpty =
                before != null && before.isEmpty && log.end().offset() < before.endOffset;
        if (before == null || !before.log.equals(log) || hasMovedWhileEmpty) {
            before = new CheckedLog(partition, log);
            checked.put(replica, before);
        }
        before.isEmpty = log.end().offset() == log.localStartOffset();
        logStartOffsets.merge(replica.partition(), log.logStartOffset(), Math::max);
        long endOffset = log.end().offset();
        long highWatermark = Math.min(endOffset, partition.highWatermark().offset());
        if (endOffset != before.endOffset) {
            checkEndOffset(replica, log, before, endOffset);
        }
        // A read that has failed at damage can succeed later, when the broker knows where the damage ends.
        boolean hasUnreadRecords = records.committed(replica.partition()).size() < highWatermark;
        if (highWatermark != before.highWatermark || hasUnreadRecords) {
            checkHighWatermark(replica, partition, before, highWatermark);
        }
    }

    private void checkEndOffset(Replica replica, PartitionLog log, CheckedLog before, long endOffset) {
        if (endOffset < before.highWatermark) {
            violations.add(
                    Invariant.COMMITTED_RECORDS_NEVER_CHANGE,
                    "broker %d has truncated partition %d to %d, below its high watermark %d",
                    replica.host(),
                    replica.partition(),
                    endOffset,
                    before.highWatermark);
        }
        if (endOffset > before.endOffset) {
            checkNewBatches(replica, read(log, before.endOffset, log.end()));
        }
        before.endOffset = endOffset;
    }

    private void checkNewBatches(Replica replica, ByteBuffer batches) {
        for (int position = 0;
                position < batches.limit();
                position += RecordBatchFormat.sizeInBytes(batches, position)) {
            BatchId id = new BatchId(
                    replica.partition(),
                    RecordBatchFormat.leaderEpoch(batches, position),
                    RecordBatchFormat.baseOffset(batches, position));
            long checksum = RecordBatchFormat.crc(batches, position);
            Long known = checksums.putIfAbsent(id, checksum);
            if (known == null) {
                if (isLeader(replica)) {
                    listener.onBatch(replica.host(), batches, position);
                } else {
                    listener.onBatchOfFormerLeader(batches, position);
                }
            } else if (known != checksum) {
                violations.add(
                        Invariant.ONE_LEADER_PER_EPOCH,
                        "broker %d has other records than another replica in %s",
                        replica.host(),
                        id);
            }
        }
    }

    private boolean isLeader(Replica replica) {
        return cluster.quorum()
                .latest()
                .topic(topic)
                .filter(image -> image.partitions().get(replica.partition()).leader() == replica.host())
                .isPresent();
    }

    private void checkHighWatermark(Replica replica, Partition partition, CheckedLog before, long highWatermark) {
        if (highWatermark < before.highWatermark) {
            violations.add(
                    Invariant.HIGH_WATERMARK_NEVER_DECREASES,
                    "broker %d, partition %d: from %d to %d",
                    replica.host(),
                    replica.partition(),
                    before.highWatermark,
                    highWatermark);
        }
        checkCommitted(replica, partition, before.log, before.highWatermark, highWatermark);
        List<ReadRecord> known = records.committed(replica.partition());
        if (known.size() < highWatermark) { // damage or a failed disk has ended the read
            checkCommitted(replica, partition, before.log, known.size(), highWatermark);
            records.onUnreadable(replica.partition(), highWatermark);
        }
        before.highWatermark = highWatermark;
    }

    private void checkCommitted(Replica replica, Partition partition, PartitionLog log, long from, long highWatermark) {
        ByteBuffer batches = read(log, from, partition.highWatermark());
        long logStartOffset = logStartOffsets.getOrDefault(replica.partition(), 0L);
        for (ReadRecord record : SimulatedRecords.read(MemoryRecords.readableRecords(batches), from)) {
            if (record.offset() < highWatermark && record.offset() >= logStartOffset) {
                records.onCommit(replica.partition(), replica.host(), record);
            }
        }
    }

    /** Reads whole batches up to the first damage; none if the disk has failed. */
    static ByteBuffer read(PartitionLog log, long fromOffset, LogPosition to) {
        ByteBuffer all = ByteBuffer.allocate(2 * MAX_SEGMENT_BYTES);
        long offset = Math.max(fromOffset, log.localStartOffset());
        while (offset < to.offset()) {
            if (all.remaining() < MAX_SEGMENT_BYTES) {
                all = ByteBuffer.allocate(2 * all.capacity()).put(all.flip());
            }
            @Nullable ByteBuffer next = readSegment(log, offset, to, all);
            if (next == null) {
                break;
            }
            offset = RecordBatchFormat.lastOffset(next, lastBatch(next)) + 1;
        }
        return all.flip();
    }

    private static int lastBatch(ByteBuffer batches) {
        int last = batches.position();
        for (int position = last;
                position < batches.limit();
                position += RecordBatchFormat.sizeInBytes(batches, position)) {
            last = position;
        }
        return last;
    }

    private static @Nullable ByteBuffer readSegment(PartitionLog log, long offset, LogPosition to, ByteBuffer into) {
        int start = into.position();
        try {
            LogSlice slice = log.read(offset, MAX_SEGMENT_BYTES, to, true);
            try {
                if (slice.isEmpty()) {
                    return null;
                }
                slice.copyTo(into, 0);
            } finally {
                slice.release();
            }
        } catch (ApiException | IOException | SimulatedCrash diskFailure) {
            // A read writes if it rebuilds an index. The crashed broker ends with its next task.
            return null;
        }
        ByteBuffer intact = SimulatedRecords.intact(into.duplicate().flip().position(start));
        into.position(intact.limit());
        return intact.hasRemaining() ? intact : null;
    }
}
