package io.millrace.coordinator.group;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * The offset commits in the log of a shard, in the order of the log, with the outcomes of their transactions. A simple
 * implementation to compare the coordinator with.
 */
final class OffsetHistory {
    enum Outcome {
        COMMITTED,
        ABORTED,
        /** The transaction is still open. */
        PENDING
    }

    /** @param offset null for a deletion */
    record Commit(OffsetCommitKey key, @Nullable Long offset, long producerId, Outcome outcome) {
        Commit withOutcome(Outcome newOutcome) {
            return new Commit(key, offset, producerId, newOutcome);
        }
    }

    private final List<Commit> commits = new ArrayList<>();
    /** Number of transaction markers by producer ID. */
    private final Map<Long, Integer> markers = new HashMap<>();

    OffsetHistory(List<ByteBuffer> batches) {
        for (ByteBuffer bytes : batches) {
            for (MutableRecordBatch batch :
                    MemoryRecords.readableRecords(bytes.duplicate()).batches()) {
                if (batch.isControlBatch()) {
                    addMarker(batch.producerId(), Objects.requireNonNull(TransactionMarker.read(bytes, 0)));
                } else {
                    batch.forEach(record -> addCommit(batch, record));
                }
            }
        }
    }

    private void addMarker(long producerId, TransactionMarker marker) {
        markers.merge(producerId, 1, Integer::sum);
        commits.replaceAll(commit -> commit.producerId() == producerId && commit.outcome() == Outcome.PENDING
                ? commit.withOutcome(marker.commit() ? Outcome.COMMITTED : Outcome.ABORTED)
                : commit);
    }

    private void addCommit(RecordBatch batch, Record record) {
        if (GroupRecord.read(record.key(), record.value()).orElseThrow()
                instanceof GroupRecord.CommittedOffset(OffsetCommitKey key, OffsetCommitValue value)) {
            commits.add(new Commit(
                    key,
                    value == null ? null : value.offset(),
                    batch.producerId(),
                    batch.isTransactional() ? Outcome.PENDING : Outcome.COMMITTED));
        }
    }

    /** The number of completed transactions of a producer. */
    int completedTransactions(long producerId) {
        return markers.getOrDefault(producerId, 0);
    }

    /** All offsets that were ever committed. */
    Set<Long> offsets() {
        return commits.stream().map(Commit::offset).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    /** The commits of an offset since its last deletion. */
    private List<Commit> commits(OffsetCommitKey key) {
        List<Commit> current = new ArrayList<>();
        for (Commit commit : commits) {
            if (commit.key().equals(key) && commit.offset() == null) {
                current.clear();
            } else if (commit.key().equals(key)) {
                current.add(commit);
            }
        }
        return current;
    }

    /** The last committed offset in the order of the log; -1 if there is none. */
    long committedOffset(OffsetCommitKey key) {
        return commits(key).stream()
                .filter(commit -> commit.outcome() == Outcome.COMMITTED)
                .mapToLong(commit -> Objects.requireNonNull(commit.offset()))
                .reduce(-1, (earlier, later) -> later);
    }

    /** Whether an open transaction has committed this offset. */
    boolean isPending(OffsetCommitKey key) {
        return commits(key).stream().anyMatch(commit -> commit.outcome() == Outcome.PENDING);
    }

    /** The outcome of the commit with this offset, which must be unique; null if there is none. */
    @Nullable
    Outcome outcome(long offset) {
        return commits.stream()
                .filter(commit -> commit.offset() != null && commit.offset() == offset)
                .map(Commit::outcome)
                .findFirst()
                .orElse(null);
    }

    long countTransactional(Outcome outcome) {
        return commits.stream()
                .filter(commit -> commit.producerId() >= 0 && commit.outcome() == outcome)
                .count();
    }
}
