package io.millrace.simulation.check;

import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the records that leaders have committed with what clients are told. Neither may contradict the other, and committed records
 * never change.
 */
public final class RecordChecker {
    private final Violations violations;
    private final Map<Integer, List<ReadRecord>> committed = new HashMap<>();
    private final Map<Integer, Map<KnownLeader, Long>> highWatermarks = new HashMap<>();
    private final OneTimeActions onAcknowledgement = new OneTimeActions();
    private final OneTimeActions onTransactionCommit = new OneTimeActions();
    private final Map<String, Long> acknowledged = new HashMap<>();

    /** High watermarks up to which committed records could not be read, because of a failed disk. */
    private final Map<Integer, Long> unreadable = new HashMap<>();

    private final Map<Integer, Long> requestedDeletions = new HashMap<>();
    private final Map<Integer, DeletedRecords> deleted = new HashMap<>();

    /** Records before this offset are deleted for leaders of this epoch or a later one. */
    public record DeletedRecords(int leaderEpoch, long offset) {}

    public RecordChecker(Violations violations) {
        this.violations = violations;
    }

    public Violations violations() {
        return violations;
    }

    /** The committed records of a partition; the index is the offset. */
    public List<ReadRecord> committed(int partition) {
        return committed.computeIfAbsent(partition, index -> new ArrayList<>());
    }

    /** A broker has committed a record, which others may have committed before. */
    void onCommit(int partition, int broker, ReadRecord record) {
        List<ReadRecord> known = committed(partition);
        if (record.offset() == known.size()) {
            known.add(record);
        } else if (record.offset() > known.size()) {
            violations.add(
                    Invariant.COMMITTED_RECORDS_NEVER_CHANGE,
                    "broker %d has committed %s in partition %d, but the next offset is %d",
                    broker,
                    record,
                    partition,
                    known.size());
        } else if (!known.get((int) record.offset()).equals(record)) {
            violations.add(
                    Invariant.COMMITTED_RECORDS_NEVER_CHANGE,
                    "broker %d has committed %s in partition %d, where %s was committed before",
                    broker,
                    record,
                    partition,
                    known.get((int) record.offset()));
        }
    }

    /** Actions for the moment when a producer gets its next acknowledgement. */
    public OneTimeActions onAcknowledgement() {
        return onAcknowledgement;
    }

    /** Actions for the moment when a producer learns that its transaction is committed. */
    public OneTimeActions onTransactionCommit() {
        return onTransactionCommit;
    }

    /** Records up to this high watermark are committed, but cannot be read on this broker. */
    void onUnreadable(int partition, long highWatermark) {
        unreadable.merge(partition, highWatermark, Math::max);
    }

    /** @param baseOffset offset of the first record; -1 if the response has none */
    public void onAcknowledged(int partition, String producer, int first, int count, long baseOffset) {
        onAcknowledgement.run();
        for (int i = 0; i < count; i++) {
            String value = SimulatedRecords.value(producer, first + i);
            acknowledged.put(value, baseOffset < 0 ? -1 : baseOffset + i);
            if (baseOffset >= 0 && !mayBeAt(partition, baseOffset + i, value)) {
                violations.add(
                        Invariant.NO_ACKNOWLEDGED_RECORD_LOST,
                        "%s was acknowledged %s at offset %d of partition %d, but %s is committed there",
                        producer,
                        value,
                        baseOffset + i,
                        partition,
                        describeAt(partition, baseOffset + i));
            }
        }
    }

    private boolean mayBeAt(int partition, long offset, String value) {
        boolean isUnknown = offset >= committed(partition).size() && offset < unreadable.getOrDefault(partition, 0L);
        return isUnknown || isAt(partition, offset, value);
    }

    private boolean isAt(int partition, long offset, String value) {
        List<ReadRecord> known = committed(partition);
        return offset < known.size() && known.get((int) offset).value().equals(value);
    }

    private String describeAt(int partition, long offset) {
        List<ReadRecord> known = committed(partition);
        return offset < known.size() ? known.get((int) offset).toString() : "nothing";
    }

    /** @param position the offset that the consumer expects next */
    public void onRead(int partition, String consumer, long position, ReadRecord record) {
        if (record.offset() != position || !isAt(partition, record.offset(), record.value())) {
            violations.add(
                    Invariant.COMMITTED_RECORDS_NEVER_CHANGE,
                    "%s has read %s at offset %d of partition %d, but %s is committed there",
                    consumer,
                    record,
                    position,
                    partition,
                    describeAt(partition, position));
        }
    }

    /** The high watermark that consumers have got from a leader so far. */
    public long highWatermark(int partition, KnownLeader leader) {
        return highWatermarks.getOrDefault(partition, Map.of()).getOrDefault(leader, 0L);
    }

    /**
     * A consumer got this high watermark from a leader.
     *
     * @param before the {@link #highWatermark} when the consumer sent its request
     */
    public void onHighWatermark(int partition, KnownLeader leader, long before, long offset) {
        highWatermarks.computeIfAbsent(partition, index -> new HashMap<>()).merge(leader, offset, Math::max);
        if (before > offset) {
            violations.add(
                    Invariant.HIGH_WATERMARK_NEVER_DECREASES,
                    "%s has returned high watermark %d for partition %d, and %d before",
                    leader,
                    offset,
                    partition,
                    before);
        }
    }

    /** The offset after the last acknowledged record before which there is no gap, at most {@code maxOffset}. */
    public long acknowledgedEnd(int partition, long maxOffset) {
        List<ReadRecord> records = committed(partition);
        int offset = (int) deleted(partition).offset();
        while (offset < Math.min(maxOffset, records.size())
                && acknowledged.containsKey(records.get(offset).value())) {
            offset++;
        }
        return offset;
    }

    /** A client has asked to delete the records before an offset. */
    public void onDeletionRequested(int partition, long offset) {
        requestedDeletions.merge(partition, offset, Math::max);
    }

    public void onDeletionOfAllRequested() {
        committed.forEach((partition, records) -> onDeletionRequested(partition, records.size()));
    }

    /** The offset before which DeleteRecords or retention may have deleted records. */
    public long deletionRequested(int partition) {
        return requestedDeletions.getOrDefault(partition, 0L);
    }

    /** A client was told that records are deleted. */
    public void onDeleted(int partition, DeletedRecords deletion) {
        deleted.put(partition, deletion);
    }

    public DeletedRecords deleted(int partition) {
        return deleted.getOrDefault(partition, new DeletedRecords(0, 0));
    }

    /**
     * A consumer got this log start offset from a leader.
     *
     * @param known records that were deleted when the consumer sent its request
     */
    public void onLogStartOffset(int partition, KnownLeader leader, DeletedRecords known, long logStartOffset) {
        if (logStartOffset > deletionRequested(partition)) {
            violations.add(
                    Invariant.LOG_START_RISES_ONLY_BY_DELETION,
                    "%s has returned log start offset %d for partition %d, but only records before %d may be deleted",
                    leader,
                    logStartOffset,
                    partition,
                    deletionRequested(partition));
        }
        if (leader.epoch() >= known.leaderEpoch() && logStartOffset < known.offset()) {
            violations.add(
                    Invariant.DELETED_RECORDS_STAY_DELETED,
                    "%s has returned log start offset %d for partition %d, but records before %d are deleted",
                    leader,
                    logStartOffset,
                    partition,
                    known.offset());
        }
    }

    /** At the end of a run: all acknowledged records are committed, those of an idempotent producer once and in order. */
    public void checkProducer(int partition, String producer, boolean idempotent) {
        Set<String> found = new HashSet<>();
        String prefix = SimulatedRecords.value(producer, 0).substring(0, producer.length() + 1);
        int last = -1;
        for (ReadRecord record : committed(partition)) {
            if (!record.value().startsWith(prefix)) {
                continue;
            }
            found.add(record.value());
            int number = Integer.parseInt(record.value().substring(prefix.length()));
            if (idempotent && number != last + 1) {
                violations.add(Invariant.IDEMPOTENT_RECORDS_ARE_WRITTEN_ONCE, "%s follows %s%d", record, prefix, last);
            }
            last = number;
        }
        acknowledged.keySet().stream()
                .filter(value -> value.startsWith(prefix) && !found.contains(value))
                .forEach(value -> violations.add(
                        Invariant.NO_ACKNOWLEDGED_RECORD_LOST,
                        "%s was acknowledged, but is not in partition %d",
                        value,
                        partition));
    }
}
