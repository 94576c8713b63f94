package io.millrace.broker.api.fetch;

import io.millrace.broker.api.CurrentLeaders;
import io.millrace.broker.api.LogOpener;
import io.millrace.broker.api.RequestContext;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.TopicReplicas;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.RackCause;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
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
    private final boolean isDirect;
    private final int maxBytes;
    private final FetchWait wait;
    private final FetchDownloads downloads;
    private List<FetchResult> results = List.of();
    private long bytesRead;
    /** Stored bytes that count towards the minimum of the request, although the response has no room for them. */
    private long bytesLeftOut;

    private boolean hasError;
    private boolean hasDelayedError;
    private boolean mustRespondNow;
    private long deadlineNanos;
    private @Nullable Future<?> timer;

    /** @param isDirect false if the records may go through the bucket, whose transport then counts them */
    PendingFetch(
            RequestContext context,
            FetchRequestData request,
            PartitionReader reader,
            FetchContext fetchContext,
            boolean isDirect) {
        this.isDirect = isDirect;
        this.context = context;
        this.request = request;
        this.reader = reader;
        this.fetchContext = fetchContext;
        this.fetcher = Fetcher.of(request, context.apiVersion());
        this.maxBytes = Math.min(Math.min(request.maxBytes(), reader.responseBytesMax()), context.fetchBytesMax());
        this.wait = new FetchWait(() -> runOn(context.eventLoop(), this::readAndRespond));
        this.downloads = new FetchDownloads(wait);
    }

    void start() {
        if (fetcher instanceof Fetcher.Follower follower) {
            reader.replication().heardFrom(follower.brokerId());
        }
        fetchContext.begin(wait);
        List<FetchedPartition> partitions = partitionsToRead();
        LogOpener logs = new LogOpener();
        partitions.forEach(requested -> logs.add(partition(requested)));
        logs.whenReady(context, () -> run(() -> prefetchAndRead(partitions)));
    }

    private List<FetchedPartition> partitionsToRead() {
        var conditions = new FetchSession.Conditions(
                fetcher.isolation(), reader.replication().replicas().fetchVersion());
        return fetchContext.partitionsToRead(conditions, context.steadyMs());
    }

    /** The event loop must not wait for a disk, so the blocking pool reads old records first. */
    private void prefetchAndRead(List<FetchedPartition> partitions) {
        PageCachePrefetch prefetch = new PageCachePrefetch(context.nanoTime());
        partitions.forEach(requested -> prefetch.add(partition(requested), requested));
        if (prefetch.isEmpty()) {
            readOrWait(partitions);
        } else {
            runOn(context.blocking(), () -> {
                var _ = prefetch.load(maxBytes).thenRun(() -> runOn(context.eventLoop(), () -> readOrWait(partitions)));
            });
        }
    }

    private void readOrWait(List<FetchedPartition> partitions) {
        read(partitions, true);
        int minBytes = Math.min(request.minBytes(), maxBytes);
        // An empty response would only be asked for again at once.
        long availableBytes = bytesRead == 0 ? 0 : bytesRead + bytesLeftOut;
        boolean hasEnough = request.maxWaitMs() <= 0 || availableBytes >= minBytes;
        long downloadWaitMs = bytesRead == 0 && downloads.isPending() ? downloadWaitMs() : 0;
        if (mustRespondNow || downloads.hasRecords() || !hasReadablePartition()) {
            respond();
        } else if (downloadWaitMs > (hasEnough ? 0 : request.maxWaitMs())) {
            // Local records must not wait longer than the client allows, so the first ones end this wait.
            await(downloadWaitMs, 1);
        } else if (hasEnough) {
            respond();
        } else {
            await(request.maxWaitMs(), (int) (minBytes - availableBytes));
        }
    }

    /** As in Kafka, a client that does not want to wait for new records still waits for old ones. Brokers choose the time themselves. */
    private long downloadWaitMs() {
        return results.getFirst().requested().hasStrictLimit()
                ? request.maxWaitMs()
                : reader.reads().fetchWaitMs();
    }

    private void await(long waitMs, int bytes) {
        release();
        deadlineNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        schedule();
        downloads.listen();
        wait.await(bytes);
    }

    private void read(List<FetchedPartition> partitions, boolean isFirstRead) {
        bytesRead = 0;
        bytesLeftOut = 0;
        hasError = false;
        hasDelayedError = false;
        mustRespondNow = false;
        downloads.begin(maxBytes, request.maxWaitMs() > 0);
        results = new ArrayList<>(partitions.size());
        for (FetchedPartition requested : partitions) {
            results.add(read(requested, isFirstRead));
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

    private FetchResult read(FetchedPartition requested, boolean isFirstRead) {
        if (!isAllowed(requested)) {
            // As in Kafka, it does not end the wait for the other partitions.
            return new FetchResult(
                    requested, PartitionReader.error(requested, Errors.TOPIC_AUTHORIZATION_FAILED), false);
        }
        Partition partition = reader.partition(requested);
        if (partition == null) {
            Errors error =
                    reader.missingError(requested, context.apiVersion() >= FetchHandler.FIRST_VERSION_WITH_TOPIC_IDS);
            // As in Kafka, an unknown topic does not end a consumer's wait for the other partitions.
            // A follower may know a new topic before this leader does, and the first producer would wait with it.
            hasError |= error == Errors.NOT_LEADER_OR_FOLLOWER || fetcher instanceof Fetcher.Follower;
            mustRespondNow |= hasError;
            return new FetchResult(requested, PartitionReader.error(requested, error), false);
        }
        expectRead(partition, requested);
        boolean isThrottled = reader.isThrottled(partition, fetcher);
        LogPosition limit =
                fetchContext.watch(requested, partition, fetcher.isolation(), isThrottled ? 0 : requested.maxBytes());
        int maxBytesLeft = (int) Math.min(requested.maxBytes(), maxBytes - bytesRead);
        boolean fitsWhenCut = requested.hasStrictLimit() && maxBytesLeft == requested.maxBytes();
        var limits = isThrottled
                ? new PartitionReader.Limits(limit, 0, false)
                : new PartitionReader.Limits(limit, maxBytesLeft, bytesRead == 0 || fitsWhenCut);
        PartitionReader.PartitionRead read = reader.read(partition, requested, fetcher, limits, isFirstRead, downloads);
        PartitionData result = read.data();
        if (read.isDelayed()) {
            hasDelayedError = true;
            return new FetchResult(requested, result, false);
        }
        hasError |= result.errorCode() != Errors.NONE.code();
        mustRespondNow |= hasError || result.divergingEpoch().epoch() >= 0 || result.preferredReadReplica() >= 0;
        bytesRead += result.records().sizeInBytes();
        if (!isThrottled && result.records() instanceof LogSlice slice) {
            bytesLeftOut += bytesLeftOut(requested.fetchOffset(), slice, limits);
        }
        boolean isIdle =
                requested.fetchOffset() >= limit.offset() && !isThrottled && !reader.mayJoin(partition, fetcher);
        return new FetchResult(requested, result, isIdle);
    }

    /** A follower's fetches come on several connections. */
    private void expectRead(Partition partition, FetchedPartition requested) {
        PartitionLog log = partition.logIfOpen();
        if (log != null) {
            int id = fetcher instanceof Fetcher.Follower follower ? follower.brokerId() : context.readerId();
            log.expectRead(id, requested.fetchOffset());
        }
    }

    /**
     * A slice ends with a whole batch, and within one segment, so it can be short although more records follow. As in Kafka, these count up to
     * the limit of the read, and a fetch from an older segment does not wait at all.
     */
    private int bytesLeftOut(long fetchOffset, LogSlice slice, PartitionReader.Limits limits) {
        LogPosition end = limits.end();
        if (Math.max(fetchOffset, slice.upperOffset()) >= end.offset()) {
            return 0;
        }
        boolean isInLastSegment = end.position() >= 0 && fetchOffset >= end.segmentBaseOffset();
        return isInLastSegment ? Math.max(0, limits.maxBytes() - slice.sizeInBytes()) : maxBytes;
    }

    private boolean hasReadablePartition() {
        for (FetchResult result : results) {
            if (result.data().errorCode() == Errors.NONE.code()) {
                return true;
            }
        }
        return hasDelayedError || results.size() < fetchContext.size();
    }

    private void schedule() {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - context.nanoTime());
        timer = context.eventLoop()
                .schedule(this::onTimer, Math.min(remainingMs, CONNECTION_CHECK_MS), TimeUnit.MILLISECONDS);
    }

    private void onTimer() {
        if (context.connected() && deadlineNanos - context.nanoTime() > 0) {
            schedule();
        } else if (wait.expire()) {
            run(this::readAndRespond);
        }
    }

    private void readAndRespond() {
        if (timer != null) {
            timer.cancel(false);
        }
        read(partitionsToRead(), false);
        respond();
    }

    private void respond() {
        fetchContext.end();
        FetchResponseData response = fetchContext.response(results, context.steadyMs());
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
        if (bytesRead == 0 || !isDirect) {
            return;
        }
        RackCause cause = fetcher.crossing(
                reader.image().get(), reader.replication().replicas().brokerId());
        boolean isConsumer = fetcher instanceof Fetcher.Consumer;
        if (cause == null && !isConsumer) {
            return;
        }
        for (FetchResult result : results) {
            int bytes = result.data().records().sizeInBytes();
            Partition partition = bytes <= RecordBatchFormat.HEADER_SIZE ? null : reader.partition(result.requested());
            if (partition != null && cause != null) {
                partition.traffic().crossed(cause, bytes);
            }
            if (partition != null && isConsumer) {
                long from = result.requested().fetchOffset();
                long to = result.data().records() instanceof LogSlice slice ? slice.upperOffset() : from;
                partition.traffic().sent(bytes, Math.max(0, to - from));
            }
        }
    }

    private void release() {
        for (FetchResult result : results) {
            if (result.data().records() instanceof LogSlice slice) {
                slice.release();
            }
        }
    }

    private void runOn(Executor executor, Runnable step) {
        try {
            executor.execute(() -> run(step));
        } catch (RejectedExecutionException shutdown) {
            completeExceptionally(shutdown);
        }
    }

    /** A step that fails must leave neither watches in the partitions nor open files. */
    private void run(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException failure) {
            wait.expire();
            downloads.stopListening();
            fetchContext.end();
            release();
            completeExceptionally(failure);
        }
    }
}
