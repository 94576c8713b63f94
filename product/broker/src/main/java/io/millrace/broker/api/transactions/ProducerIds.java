package io.millrace.broker.api.transactions;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.SkipProducerIds;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Assigns producer ids, each once in the lifetime of the cluster. It reserves them in blocks in the metadata log; the
 * rest of a block is lost when the broker stops. Before its first block it skips a random number of ids, because a
 * producer that shares its id with one of another cluster would have its batches dropped as duplicates. Thread-safe.
 */
public final class ProducerIds {
    /** Ids per block, as in Kafka. */
    static final int BLOCK_SIZE = 1000;

    private final int brokerId;
    private final MetadataLog metadata;
    private final Queue<CompletableFuture<Long>> pending = new ArrayDeque<>();
    private long next;
    private long end;
    private boolean reserving;
    private volatile boolean hasSkipped;

    public ProducerIds(int brokerId, MetadataLog metadata) {
        this.brokerId = brokerId;
        this.metadata = metadata;
    }

    /** Returns a new id. Fails if no block can be reserved; the next call then tries again. */
    public CompletableFuture<Long> next() {
        CompletableFuture<Long> id = new CompletableFuture<>();
        boolean mustReserve;
        synchronized (this) {
            if (next < end) {
                return CompletableFuture.completedFuture(next++);
            }
            pending.add(id);
            mustReserve = !reserving;
            reserving = true;
        }
        if (mustReserve) {
            reserve();
        }
        return id;
    }

    private void reserve() {
        var _ = skipOnce()
                .thenCompose(_ -> metadata.submit(new AllocateProducerIds(brokerId, BLOCK_SIZE)))
                .whenComplete(this::onReserved);
    }

    /** The incarnation is random, and new with each start. The allocation refuses a broker without a registration. */
    private CompletableFuture<Void> skipOnce() {
        ClusterImage image = metadata.image();
        BrokerRegistration broker = image.brokers().get(brokerId);
        if (hasSkipped || broker == null) {
            return CompletableFuture.allOf();
        }
        return metadata.submit(new SkipProducerIds(broker.incarnation().getLeastSignificantBits()))
                .thenAccept(applied -> {
                    if (applied.result() instanceof CommandResult.Refused refused) {
                        throw refused.error().exception(refused.message());
                    }
                    hasSkipped = true;
                });
    }

    private void onReserved(@Nullable Applied applied, @Nullable Throwable failure) {
        if (applied == null || failure != null) {
            fail(failure == null ? new IllegalStateException("The metadata log returned no result") : failure);
            return;
        }
        switch (applied.result()) {
            case CommandResult.ProducerIds block -> assign(block);
            case CommandResult.Refused refused -> fail(refused.error().exception(refused.message()));
            default -> fail(new IllegalStateException("Unexpected result of AllocateProducerIds: " + applied.result()));
        }
    }

    private void assign(CommandResult.ProducerIds block) {
        synchronized (this) {
            next = block.first();
            end = block.first() + block.count();
        }
        for (Assignment assignment = nextAssignment(); assignment != null; assignment = nextAssignment()) {
            assignment.request.complete(assignment.id);
        }
    }

    private record Assignment(CompletableFuture<Long> request, long id) {}

    /**
     * Takes the first pending request and an id for it. Returns null if there is no request, or if it needs the next
     * block.
     */
    private synchronized @Nullable Assignment nextAssignment() {
        CompletableFuture<Long> request = pending.peek();
        if (request == null) {
            reserving = false;
            return null;
        }
        if (next == end) {
            reserve();
            return null;
        }
        pending.remove();
        return new Assignment(request, next++);
    }

    private void fail(Throwable failure) {
        Queue<CompletableFuture<Long>> failed;
        synchronized (this) {
            failed = new ArrayDeque<>(pending);
            pending.clear();
            reserving = false;
        }
        failed.forEach(id -> id.completeExceptionally(failure));
    }
}
