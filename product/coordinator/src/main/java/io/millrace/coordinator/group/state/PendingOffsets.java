package io.millrace.coordinator.group.state;

import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.UndoMap;
import io.millrace.coordinator.group.GroupCoordinator.PendingOffset;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.protocol.state.HeapSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The offsets that open transactions have committed. If several transactions commit an offset, the last commit in the
 * log takes effect, regardless of the order in which the transactions end.
 */
public final class PendingOffsets {
    /** The commits of each offset, in the order of the log. */
    private final UndoMap<OffsetCommitKey, List<PendingCommit>> byOffset;

    private final UndoMap<Long, OffsetList> byProducer;

    PendingOffsets(UndoLog undo) {
        this.byOffset = new UndoMap<>(undo, PendingOffsets::heapBytes, OffsetCommitKey::group);
        this.byProducer = new UndoMap<>(undo, (_, offsets) -> offsets.heapBytes());
    }

    private static long heapBytes(OffsetCommitKey key, List<PendingCommit> commits) {
        long bytes = 0;
        for (PendingCommit commit : commits) {
            bytes += GroupSizes.ofOffset(key.topic(), commit.value());
        }
        return bytes;
    }

    /** @param value null if a later commit has taken effect already, so that this one never will */
    private record PendingCommit(long producerId, @Nullable OffsetCommitValue value) {
        PendingCommit superseded() {
            return new PendingCommit(producerId, null);
        }
    }

    /**
     * The offsets that a transaction has committed, as an immutable linked list. An {@link UndoMap} needs immutable
     * values.
     *
     * @param heapBytes the estimated heap of the whole list
     */
    private record OffsetList(OffsetCommitKey key, @Nullable OffsetList next, long heapBytes) {
        OffsetList(OffsetCommitKey key, @Nullable OffsetList next) {
            this(
                    key,
                    next,
                    HeapSizes.MAP_ENTRY
                            + HeapSizes.of(key.group())
                            + HeapSizes.of(key.topic())
                            + (next == null ? 0 : next.heapBytes()));
        }
    }

    void add(long producerId, OffsetCommitKey key, OffsetCommitValue value) {
        List<PendingCommit> commits = new ArrayList<>(commits(key));
        if (!commits.removeIf(commit -> commit.producerId() == producerId)) {
            byProducer.put(producerId, new OffsetList(key, byProducer.get(producerId)));
        }
        commits.add(new PendingCommit(producerId, value));
        put(key, commits);
    }

    /** Discards the values of earlier transactional commits after a commit without a transaction. */
    void supersede(OffsetCommitKey key) {
        if (contains(key)) {
            put(key, commits(key).stream().map(PendingCommit::superseded).toList());
        }
    }

    /** Discards all commits of a deleted offset. */
    void remove(OffsetCommitKey key) {
        byOffset.remove(key);
    }

    /**
     * Ends the transaction of a producer.
     *
     * @param committed receives each offset that takes effect
     */
    void endTransaction(long producerId, boolean commit, BiConsumer<OffsetCommitKey, OffsetCommitValue> committed) {
        OffsetList first = byProducer.get(producerId);
        byProducer.remove(producerId);
        for (OffsetList offset = first; offset != null; offset = offset.next()) {
            List<PendingCommit> others = new ArrayList<>();
            for (PendingCommit pending : commits(offset.key())) {
                if (pending.producerId() != producerId) {
                    others.add(pending);
                } else if (commit && pending.value() != null) {
                    others.replaceAll(PendingCommit::superseded);
                    committed.accept(offset.key(), pending.value());
                }
            }
            put(offset.key(), others);
        }
    }

    private void put(OffsetCommitKey key, List<PendingCommit> commits) {
        if (commits.isEmpty()) {
            byOffset.remove(key);
        } else {
            byOffset.put(key, List.copyOf(commits));
        }
    }

    private List<PendingCommit> commits(OffsetCommitKey key) {
        List<PendingCommit> commits = byOffset.get(key);
        return commits == null ? List.of() : commits;
    }

    boolean isEmpty() {
        return byOffset.isEmpty();
    }

    /** Whether an open transaction can still change this offset. */
    boolean contains(OffsetCommitKey key) {
        return !isEmpty() && byOffset.get(key) != null;
    }

    /** Visits each commit that can still take effect. */
    public void forEach(BiConsumer<OffsetCommitKey, OffsetCommitValue> action) {
        for (Map.Entry<OffsetCommitKey, List<PendingCommit>> entry : byOffset.entries()) {
            for (PendingCommit commit : entry.getValue()) {
                if (commit.value() != null) {
                    action.accept(entry.getKey(), commit.value());
                }
            }
        }
    }

    /** Returns the offsets of some transactions, also those that have since been replaced or deleted. */
    public List<PendingOffset> of(Set<Long> producerIds) {
        List<PendingOffset> offsets = new ArrayList<>();
        for (long producerId : producerIds) {
            for (OffsetList offset = byProducer.get(producerId); offset != null; offset = offset.next()) {
                offsets.add(new PendingOffset(producerId, offset.key()));
            }
        }
        return offsets;
    }

    /** All offsets that open transactions can still change. */
    public Set<OffsetCommitKey> keys() {
        return byOffset.entries().stream().map(Map.Entry::getKey).collect(Collectors.toSet());
    }
}
