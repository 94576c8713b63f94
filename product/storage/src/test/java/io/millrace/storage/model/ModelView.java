package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.Batches.Keyed;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import io.millrace.storage.TestStore;
import io.millrace.storage.partition.RelocatableLog;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;

/** Compares what can be read from a log with its {@link LogModel}. */
final class ModelView {
    private final LogModel model;
    private final PartitionLog log;
    private final Random random;
    private final List<ModelRecord> records;
    private final TopicIdPartition partition;
    private final ModelTransactions transactions;

    /** Offsets of the records that were read. */
    private final BitSet present = new BitSet();

    ModelView(LogModel model, PartitionLog log) {
        this.model = model;
        this.log = log;
        this.random = model.random;
        this.records = model.records;
        this.partition = model.partition;
        this.transactions = model.transactions();
    }

    /** Compares everything. Returns how many records compaction has removed. */
    int check() {
        checkReads();
        checkMissing();
        checkEpochs();
        checkTimes();
        transactions.check(log, random, present);
        BitSet removed = new BitSet();
        removed.set((int) log.logStartOffset(), records.size());
        removed.andNot(present);
        removed.andNot(model.gaps);
        return removed.cardinality();
    }

    private void checkEpochs() {
        int start = (int) log.logStartOffset();
        int offset = start < records.size() ? start + random.nextInt(records.size() - start) : records.size();
        if (offset < records.size() && !model.gaps.get(offset)) {
            assertThat(log.epochAt(offset))
                    .as("epoch at %d of %s", offset, partition)
                    .contains(records.get(offset).epoch());
        }
    }

    /** Reads the whole log, with random sizes and limits. */
    private void checkReads() {
        Set<Long> presentBatches = new HashSet<>();
        Map<Long, Long> lastOfProducers = new HashMap<>();
        long next = log.logStartOffset();
        while (next < model.end()) {
            LogPosition limit = limit();
            ByteBuffer bytes = TestStore.bytes(log.read(next, 1 + random.nextInt(2_000), limit, true));
            if (!bytes.hasRemaining() && limit.offset() == model.end()) {
                break; // checkMissing decides whether the last records may be missing
            }
            assertThat(bytes.hasRemaining() || next >= limit.offset() || model.gaps.get((int) next))
                    .as("records of %s from %d to %s", partition, next, limit)
                    .isTrue();
            if (!bytes.hasRemaining()) {
                assertThat(log.durableEnd().offset()).isLessThan(model.end());
                continue;
            }
            see(bytes, next);
            lastOfProducers.putAll(Batches.lastOffsetOfProducers(bytes));
            presentBatches.addAll(Batches.baseOffsets(bytes));
            long after = Batches.nextOffset(bytes);
            assertThat(after).as("end of a read of %s from %d", partition, next).isGreaterThan(next);
            next = after;
        }
        checkProducers(lastOfProducers);
        transactions.checkMarkers(presentBatches);
    }

    private LogPosition limit() {
        if (random.nextBoolean()) {
            return log.end();
        }
        return random.nextBoolean()
                ? log.durableEnd()
                : new LogPosition(log.end().offset(), -1, -1);
    }

    private void see(ByteBuffer bytes, long from) {
        for (Keyed record : Batches.keyed(bytes)) {
            assertThat(record)
                    .as("record of %s, read from %d", partition, from)
                    .isEqualTo(records.get((int) record.offset()).record());
            if (record.offset() >= from) {
                assertThat(present.get((int) record.offset())).isFalse();
                present.set((int) record.offset());
            }
        }
    }

    /** Checks that the log still has the last batch of each producer, which tells its sequence. */
    private void checkProducers(Map<Long, Long> seen) {
        Map<Long, Long> expected = new HashMap<>();
        for (ModelBatch batch : model.batches) {
            boolean data =
                    batch.part() == ModelTransactions.Part.NONE || batch.part() == ModelTransactions.Part.RECORDS;
            if (data && batch.producerId() >= 0 && batch.lastOffset() >= log.logStartOffset()) {
                expected.put(batch.producerId(), batch.lastOffset());
            }
        }
        assertThat(seen).as("last offset of each producer in %s", partition).isEqualTo(expected);
    }

    /** Returns the offset up to which records may be compacted. A moved log has the same gaps, but other segments. */
    private long compactedTo() {
        LogPosition recoveryPoint = ((RelocatableLog) log).current().state().recoveryPoint();
        return model.mayHaveMoved()
                ? transactions.decidedTo(log.end().offset())
                : Math.min(recoveryPoint.segmentBaseOffset(), transactions.decidedTo(recoveryPoint.offset()));
    }

    /**
     * Checks that only compaction has removed records, and only those that it may remove: it keeps the last record of each key,
     * unless that is an old tombstone, and changes nothing that recovery, another leader or an open transaction can still affect.
     */
    private void checkMissing() {
        boolean compacts = model.config.cleanup().compacts();
        long removableTo = compacts ? Math.min(compactedTo(), model.committed()) : log.logStartOffset();
        Map<String, ModelRecord> last = new HashMap<>();
        for (int i = (int) log.logStartOffset(); i < records.size(); i++) {
            ModelRecord record = records.get(i);
            assertThat(present.get(i) || i < removableTo || model.gaps.get(i))
                    .as("offset %d of %s is present (compacted to %s)", i, partition, removableTo)
                    .isTrue();
            if (!transactions.isHidden(i) && !model.gaps.get(i)) {
                last.put(record.record().key(), record);
            }
        }
        last.values().forEach(this::checkLastOfKey);
    }

    private void checkLastOfKey(ModelRecord record) {
        int offset = (int) record.record().offset();
        long deleteRetentionMs = model.config.cleanup().compaction().deleteRetentionMs();
        boolean mayBeRemoved =
                record.record().value() == null && record.sentMs() + deleteRetentionMs <= model.nowMs.getAsLong();
        assertThat(present.get(offset) || mayBeRemoved)
                .as(
                        "the last record of its key, %s of %s, is present at %s; from %s to %s present are %s",
                        record, partition, model.nowMs.getAsLong(), log.logStartOffset(), log.end(), present)
                .isTrue();
        for (int i = (int) log.logStartOffset(); i < offset; i++) {
            boolean older = present.get(i)
                    && !transactions.isHidden(i)
                    && records.get(i).record().key().equals(record.record().key());
            assertThat(older && !present.get(offset))
                    .as("offset %d of %s is present, but the tombstone at %d is not", i, partition, offset)
                    .isFalse();
        }
    }

    private void checkTimes() {
        if (records.isEmpty()) {
            return;
        }
        long timestamp = records.get(random.nextInt(records.size())).timestampMs() + random.nextInt(3) - 1;
        Optional<TimestampedOffset> first = Optional.empty();
        Optional<TimestampedOffset> latest = Optional.empty();
        for (int i = present.nextSetBit((int) log.logStartOffset()); i >= 0; i = present.nextSetBit(i + 1)) {
            ModelRecord record = records.get(i);
            TimestampedOffset here = new TimestampedOffset(record.timestampMs(), i, record.epoch());
            if (first.isEmpty() && record.timestampMs() >= timestamp) {
                first = Optional.of(here);
            }
            if (latest.isEmpty() || record.timestampMs() > latest.get().timestampMs()) {
                latest = Optional.of(here);
            }
        }
        assertThat(log.firstAtOrAfter(timestamp, model.end()))
                .as("first at %d of %s", timestamp, partition)
                .isEqualTo(first);
        assertThat(log.maxTimestamp(model.end())).as("latest of %s", partition).isEqualTo(latest);
    }
}
