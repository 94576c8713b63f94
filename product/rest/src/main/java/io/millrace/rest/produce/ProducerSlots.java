package io.millrace.rest.produce;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Gives each batch in flight a producer id, an epoch and a sequence, by which leaders recognise its retries. A partition has a few slots,
 * and a batch has its slot alone until it ends. All users share the slots, and slots with the same number share a producer id. So a
 * partition keeps few producers, however many clients send. Owned by one event loop.
 */
final class ProducerSlots {
    static final int SLOTS_MAX = 32;

    /** New producer ids need the controller. After this wait, batches go without an id. */
    private static final long ID_WAIT_MS = 5_000;

    private static final int SEQUENCE_BYTES = 160;

    private final Supplier<CompletableFuture<Long>> producerIds;
    private final ScheduledExecutorService eventLoop;
    private final Map<Partition, Use> uses = new HashMap<>();

    /** The producer id and the last epoch of each slot number. */
    private final Map<Integer, Sequence> lastEpochs = new HashMap<>();

    /** The next sequence of each free slot. A slot without an entry starts a new epoch. */
    private final Cache<Slot, Sequence> nextSequences = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(Runtime.getRuntime().maxMemory() / 256 / SEQUENCE_BYTES)
            .build();

    private final Set<Waiter> idWaiters = new LinkedHashSet<>();
    private @Nullable CompletableFuture<Long> nextId;
    private @Nullable CompletableFuture<?> idWait;

    interface Waiter {
        void wake();
    }

    record Partition(Uuid topic, int index) {}

    record Slot(Partition partition, int number) {}

    record Sequence(long producerId, short epoch, int first) {
        static final Sequence NONE =
                new Sequence(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
    }

    record Lease(Slot slot, Sequence sequence) {
        boolean isIdempotent() {
            return !sequence.equals(Sequence.NONE);
        }
    }

    private record Use(BitSet taken, Set<Waiter> waiters) {}

    ProducerSlots(Supplier<CompletableFuture<Long>> producerIds, ScheduledExecutorService eventLoop) {
        this.producerIds = producerIds;
        this.eventLoop = eventLoop;
    }

    /** Returns null if the batch has to wait. Then the waiter is woken once, when it should ask again. */
    @Nullable
    Lease lease(Partition partition, Waiter waiter) {
        Use use = uses.get(partition);
        var slot = new Slot(partition, use == null ? 0 : use.taken().nextClearBit(0));
        if (use != null && slot.number() == SLOTS_MAX) {
            use.waiters().add(waiter);
            return null;
        }
        Sequence known = nextSequences.asMap().remove(slot);
        Sequence sequence = known == null ? newEpoch(slot.number()) : known;
        if (sequence == null) {
            idWaiters.add(waiter);
            return null;
        }
        uses.computeIfAbsent(partition, _ -> new Use(new BitSet(), new LinkedHashSet<>()))
                .taken()
                .set(slot.number());
        return new Lease(slot, sequence);
    }

    /** Frees a slot whose batch has stored so many records. */
    void release(Lease lease, int storedRecords) {
        Sequence used = lease.sequence();
        if (lease.isIdempotent()) {
            int next = DefaultRecordBatch.incrementSequence(used.first(), storedRecords);
            nextSequences.put(lease.slot(), new Sequence(used.producerId(), used.epoch(), next));
        }
        discard(lease);
    }

    /** Frees a slot whose sequence at the leader is unknown. Otherwise the leader could take the next batch for a retry of this one. */
    void discard(Lease lease) {
        Use use = uses.get(lease.slot().partition());
        if (use != null) {
            use.taken().clear(lease.slot().number());
            if (use.taken().isEmpty()) {
                uses.remove(lease.slot().partition());
            }
            wakeAll(use.waiters());
        }
    }

    /** Frees a slot whose producer id a leader has rejected, because it knows a later epoch. */
    void discardWithId(Lease lease) {
        lastEpochs
                .values()
                .removeIf(last -> last.producerId() == lease.sequence().producerId());
        discard(lease);
    }

    /** Returns null while it waits for a producer id. */
    private @Nullable Sequence newEpoch(int number) {
        Sequence last = lastEpochs.get(number);
        Sequence next = last != null && last.epoch() < Short.MAX_VALUE - 1
                ? new Sequence(last.producerId(), (short) (last.epoch() + 1), 0)
                : newProducer();
        if (next != null && !next.equals(Sequence.NONE)) {
            lastEpochs.put(number, next);
        }
        return next;
    }

    private @Nullable Sequence newProducer() {
        if (nextId == null || nextId.isCompletedExceptionally()) {
            nextId = producerIds.get();
        }
        if (nextId.state() == Future.State.SUCCESS) {
            var first = new Sequence(nextId.resultNow(), (short) 0, 0);
            nextId = null;
            idWait = null;
            return first;
        }
        if (idWait == null) {
            idWait = nextId.copy().orTimeout(ID_WAIT_MS, TimeUnit.MILLISECONDS);
            var _ = idWait.whenCompleteAsync((_, _) -> wakeAll(idWaiters), eventLoop);
            return null;
        }
        return idWait.isCompletedExceptionally() ? Sequence.NONE : null;
    }

    private static void wakeAll(Set<Waiter> waiters) {
        List<Waiter> woken = new ArrayList<>(waiters);
        waiters.clear();
        woken.forEach(Waiter::wake);
    }
}
