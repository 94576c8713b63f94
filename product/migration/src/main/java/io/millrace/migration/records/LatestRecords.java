package io.millrace.migration.records;

import io.millrace.migration.MigrationException;
import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks that each key of a compacted partition has the same latest committed record in source and target. Compaction
 * cannot change that record, except that it removes tombstones. Single use.
 */
final class LatestRecords {
    /** An entry takes about 110 bytes, so eight workers use a ninth of the heap. */
    static final int KEYS_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / 8_000, 1_000, 1_000_000);

    /** How often the check reads up to the end of a source that keeps growing. */
    private static final int CATCH_UP_ROUNDS = 3;

    private static final long ABSENT = -1;

    private final BatchSource source;
    private final BatchSource target;
    private final PartitionRange range;
    private final BatchProgress progress;
    private final int keysMax;
    private final TransactionOutcomes sourceTransactions;
    private final TransactionOutcomes targetTransactions;

    /** The latest records of one key. */
    private static final class Latest {
        long sourceOffset = ABSENT;
        long targetOffset = ABSENT;
        boolean sourceHasValue;
        boolean targetHasValue;

        /** The source has a record that is behind the range or in an open transaction. */
        boolean changing;
    }

    /** @param keysMax how many keys may be in memory */
    LatestRecords(BatchSource source, BatchSource target, PartitionRange range, BatchProgress progress, int keysMax) {
        this.source = source;
        this.target = target;
        this.range = range;
        this.progress = progress;
        this.keysMax = keysMax;
        this.sourceTransactions = new TransactionOutcomes(range.end());
        this.targetTransactions = new TransactionOutcomes(range.end());
    }

    /**
     * @param withDeletions also finds keys that only the target has. For that it reads the source behind the range, where
     *     a record may have replaced the one that the target has
     * @throws MigrationException if a key differs
     */
    void check(boolean withDeletions) {
        TopicPartition partition = range.partition();
        try (var events = new KeyEvents()) {
            list(range, false, events);
            long end = range.end();
            for (int round = 0; withDeletions && round < CATCH_UP_ROUNDS; round++) {
                var later = new PartitionRange(partition, end, Math.max(end, source.endOffset(partition)), true);
                list(later, false, events);
                end = later.end();
            }
            list(range, true, events);
            long sourceStart = withDeletions ? source.startOffset(partition) : Long.MAX_VALUE;
            long targetStart = target.startOffset(partition);
            events.examineInParts(part -> {
                Map<UUID, Latest> keys = new HashMap<>();
                boolean fits = part.visit(event -> {
                    apply(event, keys.computeIfAbsent(event.key(), _ -> new Latest()));
                    return keys.size() <= keysMax;
                });
                if (fits) {
                    keys.values().forEach(key -> requireEqual(key, sourceStart, targetStart));
                }
                return fits;
            });
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot verify the keys of " + partition + " with a file in " + System.getProperty("java.io.tmpdir")
                            + ": " + e + ". Choose another directory with MILLRACE_JAVA_OPTS=-Djava.io.tmpdir=DIR.",
                    e);
        }
    }

    private void list(PartitionRange part, boolean inTarget, KeyEvents events) throws IOException {
        for (PartitionRange unread = part; unread.offsets() > 0; ) {
            unread = unread.from(listNext(unread, inTarget, events));
            progress.advanced(0, List.of());
        }
    }

    /** Returns the offset behind the batches that it has read. */
    private long listNext(PartitionRange unread, boolean inTarget, KeyEvents events) throws IOException {
        TransactionOutcomes transactions = inTarget ? targetTransactions : sourceTransactions;
        List<ByteBuffer> batches = (inTarget ? target : source).read(unread);
        for (ByteBuffer batch : batches) {
            if (RecordBatchFormat.isControl(batch, 0)) {
                transactions.addMarker(batch);
            } else if (RecordBatchFormat.recordCount(batch, 0) > 0) {
                int transaction = transactions.numberOf(batch);
                try (var records = new BatchRecordReader(batch)) {
                    for (var next = records.nextDigest(); next != null; next = records.nextDigest()) {
                        UUID key = next.key();
                        if (key != null && next.offset() >= unread.start() && next.offset() < unread.end()) {
                            events.add(
                                    new KeyEvents.Event(key, next.offset(), transaction, inTarget, next.tombstone()));
                        }
                    }
                }
            }
        }
        return batches.isEmpty() ? unread.end() : RawBatches.endOffset(batches.getLast());
    }

    private void apply(KeyEvents.Event event, Latest key) {
        if (event.inTarget()) {
            if (targetTransactions.isCommitted(event.transaction())) {
                key.targetOffset = event.offset();
                key.targetHasValue = !event.tombstone();
            }
        } else if (event.offset() < range.end() && sourceTransactions.isCommitted(event.transaction())) {
            key.sourceOffset = event.offset();
            key.sourceHasValue = !event.tombstone();
        } else if (!sourceTransactions.isAborted(event.transaction())) {
            key.changing = true;
        }
    }

    private void requireEqual(Latest key, long sourceStart, long targetStart) {
        if (key.sourceOffset > key.targetOffset
                && key.sourceOffset >= targetStart
                && (key.sourceHasValue || key.targetHasValue)) {
            throw LogComparison.differs(
                    range.partition(), "it lacks offset " + key.sourceOffset + ", the latest record of its key");
        }
        if (key.targetOffset > key.sourceOffset
                && key.targetOffset >= sourceStart
                && key.targetHasValue
                && !key.changing) {
            throw LogComparison.differs(
                    range.partition(), "it has a key at offset " + key.targetOffset + " that the source has deleted");
        }
    }
}
