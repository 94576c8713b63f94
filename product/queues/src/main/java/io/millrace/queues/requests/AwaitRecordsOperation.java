package io.millrace.queues.requests;

import io.millrace.api.queues.AwaitRecordsCall;
import io.millrace.api.queues.AwaitRecordsCall.Request;
import io.millrace.api.queues.AwaitRecordsCall.Response;
import io.millrace.api.queues.AwaitRecordsCall.Watched;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.protocol.operation.OperationType;
import io.millrace.queues.share.ShareFetchWaiter;
import io.millrace.queues.share.SharePartition;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.GrowthWatch;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.system.BlockingPool;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;

/**
 * Waits until a partition of this leader has records for an HTTP client of the calling broker. One call stands for all those clients, and ends the
 * previous call of that broker. It neither reads nor locks records.
 */
public final class AwaitRecordsOperation implements Operation<Request, AwaitRecordsCall.Response> {
    private static final long WAIT_MS = 5_000;

    /** The wait if a partition is not led by this broker yet. */
    private static final long RETRY_MS = 250;

    private final ShareRequests shares;
    private final Executor threads = new BlockingPool("operation", 2);
    private final Map<Integer, CompletableFuture<Boolean>> calls = new ConcurrentHashMap<>();

    public AwaitRecordsOperation(ShareRequests shares) {
        this.shares = shares;
    }

    @Override
    public OperationType<Request, Response> type() {
        return AwaitRecordsCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        var woken = new CompletableFuture<Boolean>().completeOnTimeout(false, WAIT_MS, TimeUnit.MILLISECONDS);
        Optional.ofNullable(calls.put(request.caller(), woken)).ifPresent(previous -> previous.complete(false));
        var _ = woken.thenRun(() -> calls.remove(request.caller(), woken));
        List<Uuid> ids = request.topics().stream()
                .map(topic -> Uuid.fromString(topic.topicId()))
                .toList();
        List<Supplier<Watched>> results = IntStream.range(0, ids.size())
                .mapToObj(i -> watch(ids.get(i), request.topics().get(i), woken))
                .toList();
        return woken.thenApplyAsync(
                _ -> new Response(results.stream()
                        .map(Supplier::get)
                        .filter(topic -> !topic.offsets().isEmpty())
                        .toList()),
                threads);
    }

    /** Starts the watches of a topic. The result ends them. */
    private Supplier<Watched> watch(Uuid id, Watched topic, CompletableFuture<Boolean> woken) {
        Map<Integer, LongSupplier> ends = new HashMap<>();
        topic.offsets().forEach((index, offset) -> {
            var key = new SharePartitionKey(topic.group(), id, index);
            Partition partition = shares.led(key).partition();
            if (partition != null && partition.log().state() == Future.State.SUCCESS) {
                ends.put(index, topic.group().isEmpty() ? watchLog(partition, offset, woken) : watchGroup(key, woken));
            }
        });
        if (ends.size() < topic.offsets().size()) {
            var _ = woken.completeOnTimeout(false, RETRY_MS, TimeUnit.MILLISECONDS);
        }
        return () -> {
            Map<Integer, Long> ready = new HashMap<>();
            ends.forEach((index, end) -> ready.put(index, end.getAsLong()));
            ready.entrySet().removeIf(end -> end.getValue() <= topic.offsets().getOrDefault(end.getKey(), 0L));
            return new Watched(topic.topicId(), topic.group(), ready);
        };
    }

    private static LongSupplier watchLog(Partition partition, long offset, CompletableFuture<Boolean> woken) {
        LogPosition end = partition.limit(IsolationLevel.READ_COMMITTED);
        if (end.offset() > offset || woken.isDone()) {
            woken.complete(true);
            return end::offset;
        }
        var growth = new GrowthWatch(partition, () -> woken.complete(true));
        growth.startBehind(end, FetchIsolation.of(IsolationLevel.READ_COMMITTED));
        return () -> {
            growth.stop();
            return partition.limit(IsolationLevel.READ_COMMITTED).offset();
        };
    }

    private LongSupplier watchGroup(SharePartitionKey key, CompletableFuture<Boolean> woken) {
        SharePartition partition = shares.partitions().find(key);
        if (partition == null) {
            woken.complete(true); // a fetch has to load it
            return () -> Long.MAX_VALUE;
        }
        var end = new AtomicLong();
        ShareFetchWaiter waiter = () -> {
            end.set(Long.MAX_VALUE);
            woken.complete(true);
            return false; // the clients may be gone, so a waiting member is woken too
        };
        partition.await(waiter);
        return () -> {
            partition.cancel(waiter);
            return end.get();
        };
    }
}
