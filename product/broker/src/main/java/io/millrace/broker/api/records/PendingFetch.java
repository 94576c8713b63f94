package io.millrace.broker.api.records;

import io.millrace.broker.api.RequestContext;
import io.millrace.replication.TopicReplicas;
import io.millrace.replication.partition.DelayedFetch;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * A fetch request in progress: opens the logs, reads, waits for more records if there are too few, and reads again.
 * Owned by the connection's event loop; other threads only wake it up.
 */
final class PendingFetch extends CompletableFuture<FetchResponseData> {
    private static final short FIRST_VERSION_WITH_CURRENT_LEADER = 16;
    /** While a fetch waits, it checks at this interval whether the client is still connected. */
    private static final long CONNECTION_CHECK_MS = 30_000;

    private final RequestContext context;
    private final FetchRequestData request;
    private final PartitionReader reader;
    private final FetchContext fetchContext;
    private final Fetcher fetcher;
    private final int maxBytes;
    private final PartitionData[] results;
    private final LogPosition[] limits;
    private long bytesRead;
    private boolean hasError;
    private boolean mustRespondNow;
    private long deadlineNanos;
    private @Nullable DelayedFetch delayedFetch;
    private @Nullable Future<?> timer;

    PendingFetch(RequestContext context, FetchRequestData request, PartitionReader reader, FetchContext fetchContext) {
        this.context = context;
        this.request = request;
        this.reader = reader;
        this.fetchContext = fetchContext;
        this.fetcher = Fetcher.of(request, context.apiVersion());
        this.maxBytes = Math.min(Math.min(request.maxBytes(), reader.responseBytesMax()), context.fetchBytesMax());
        this.results = new PartitionData[fetchContext.partitions().size()];
        this.limits = new LogPosition[results.length];
    }

    void start() {
        LogOpener logs = new LogOpener();
        fetchContext.partitions().forEach(requested -> logs.add(partition(requested)));
        logs.whenReady(context, this::prefetchAndRead);
    }

    /** The event loop must not wait for a disk, so the blocking pool reads old records first. */
    private void prefetchAndRead() {
        PageCachePrefetch prefetch = new PageCachePrefetch(context.nanoTime());
        fetchContext.partitions().forEach(requested -> prefetch.add(partition(requested), requested));
        if (prefetch.isEmpty()) {
            readOrWait();
        } else {
            runOn(context.blocking(), () -> {
                prefetch.load(maxBytes);
                runOn(context.eventLoop(), this::readOrWait);
            });
        }
    }

    private void readOrWait() {
        read(true);
        int minBytes = Math.min(request.minBytes(), maxBytes);
        if (request.maxWaitMs() <= 0 || mustRespondNow || bytesRead >= minBytes || !hasReadablePartition()) {
            respond();
        } else {
            await(minBytes);
        }
    }

    private void read(boolean isFirstRead) {
        bytesRead = 0;
        hasError = false;
        mustRespondNow = false;
        List<FetchedPartition> partitions = fetchContext.partitions();
        for (int i = 0; i < results.length; i++) {
            results[i] = read(i, partitions.get(i), isFirstRead);
        }
    }

    /** Null if this broker does not have the partition, or the client may not read it. */
    private @Nullable Partition partition(FetchedPartition requested) {
        return isAllowed(requested) ? reader.partition(requested) : null;
    }

    /** Asks again for each read: permissions may end while the fetch waits. Followers have been authorized. */
    private boolean isAllowed(FetchedPartition requested) {
        if (context.access().mayReadUnnoticed() || fetcher instanceof Fetcher.Follower) {
            return true;
        }
        TopicReplicas topic = reader.topic(requested);
        String name = topic == null ? requested.topic() : topic.name();
        boolean isUnknownId = topic == null && context.apiVersion() >= FetchHandler.FIRST_VERSION_WITH_TOPIC_IDS;
        return isUnknownId || context.access().permits(AclOperation.READ, ResourceType.TOPIC, name);
    }

    private PartitionData read(int index, FetchedPartition requested, boolean isFirstRead) {
        if (!isAllowed(requested)) {
            // As in Kafka, it does not end the wait for the other partitions.
            return PartitionReader.error(requested, Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        Partition partition = reader.partition(requested);
        if (partition == null) {
            Errors error =
                    reader.missingError(requested, context.apiVersion() >= FetchHandler.FIRST_VERSION_WITH_TOPIC_IDS);
            // As in Kafka, an unknown topic does not end the wait for the other partitions.
            hasError |= error == Errors.NOT_LEADER_OR_FOLLOWER;
            mustRespondNow |= hasError;
            return PartitionReader.error(requested, error);
        }
        limits[index] = partition.limit(fetcher.isolation());
        int maxBytesLeft = (int) Math.min(requested.maxBytes(), maxBytes - bytesRead);
        PartitionData result = reader.read(partition, requested, fetcher, maxBytesLeft, bytesRead == 0, isFirstRead);
        hasError |= result.errorCode() != Errors.NONE.code();
        mustRespondNow |= hasError || result.divergingEpoch().epoch() >= 0 || result.preferredReadReplica() >= 0;
        bytesRead += result.records().sizeInBytes();
        return result;
    }

    private boolean hasReadablePartition() {
        for (PartitionData result : results) {
            if (result.errorCode() == Errors.NONE.code()) {
                return true;
            }
        }
        return false;
    }

    private void await(int minBytes) {
        DelayedFetch fetch = new DelayedFetch(
                minBytes, bytesRead, results.length, () -> runOn(context.eventLoop(), this::readAndRespond));
        delayedFetch = fetch;
        List<FetchedPartition> partitions = fetchContext.partitions();
        boolean removedSinceRead = false;
        for (int i = 0; i < results.length; i++) {
            boolean wasRead = results[i].errorCode() == Errors.NONE.code();
            Partition partition = wasRead ? reader.partition(partitions.get(i)) : null;
            removedSinceRead |= wasRead && partition == null;
            if (partition != null && !reader.isThrottled(partition, fetcher)) {
                fetch.watch(
                        partition,
                        fetcher.isolation(),
                        limits[i],
                        partitions.get(i).maxBytes());
            }
        }
        release();
        deadlineNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(removedSinceRead ? 0 : request.maxWaitMs());
        schedule();
    }

    private void schedule() {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - context.nanoTime());
        timer = context.eventLoop()
                .schedule(this::onTimer, Math.min(remainingMs, CONNECTION_CHECK_MS), TimeUnit.MILLISECONDS);
    }

    private void onTimer() {
        DelayedFetch fetch = delayedFetch;
        if (fetch == null) {
            return;
        }
        if (context.connected() && deadlineNanos - context.nanoTime() > 0) {
            schedule();
        } else if (fetch.expire()) {
            readAndRespond();
        }
    }

    private void readAndRespond() {
        if (delayedFetch != null) {
            delayedFetch.close();
            delayedFetch = null;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        read(false);
        respond();
    }

    private void respond() {
        FetchResponseData response = fetchContext.response(results, context.nowMs());
        if (response.errorCode() != Errors.NONE.code()) {
            release();
        }
        countSent();
        if (hasError && context.apiVersion() >= FIRST_VERSION_WITH_CURRENT_LEADER) {
            new CurrentLeaders(reader.image().get(), context.listenerName()).addTo(response);
        }
        complete(response);
    }

    private void countSent() {
        if (bytesRead == 0 || fetcher instanceof Fetcher.Follower) {
            return;
        }
        for (int i = 0; i < results.length; i++) {
            int bytes = results[i].records().sizeInBytes();
            Partition partition = bytes == 0
                    ? null
                    : reader.partition(fetchContext.partitions().get(i));
            if (partition != null) {
                long from = fetchContext.partitions().get(i).fetchOffset();
                long to = results[i].records() instanceof LogSlice slice ? slice.upperOffset() : from;
                partition.traffic().sent(bytes, Math.max(0, to - from));
            }
        }
    }

    private void release() {
        for (PartitionData result : results) {
            if (result.records() instanceof LogSlice slice) {
                slice.release();
            }
        }
    }

    private void runOn(Executor executor, Runnable step) {
        try {
            executor.execute(step);
        } catch (RejectedExecutionException shutdown) {
            completeExceptionally(shutdown);
        }
    }
}
