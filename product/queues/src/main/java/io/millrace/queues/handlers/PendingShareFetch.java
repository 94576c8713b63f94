package io.millrace.queues.handlers;

import io.millrace.broker.api.DamagedReads;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.share.HttpMembers;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.queues.delivery.Acknowledgement;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.queues.share.AcquiredRecords;
import io.millrace.queues.share.ShareFetchWaiter;
import io.millrace.queues.share.SharePartition;
import io.millrace.queues.share.ShareSession;
import io.millrace.queues.share.ShareSessions;
import io.millrace.queues.share.ShareSessions.Member;
import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A ShareFetch request in progress: applies its acknowledgements, locks records, and waits if there are none. Its steps
 * run one after the other in the blocking pool.
 */
final class PendingShareFetch extends CompletableFuture<ShareFetchResponseData> implements ShareFetchWaiter {
    /** How much is read from one partition at a time. */
    private static final int PARTITION_BYTES_MAX = 1 << 20;

    /** A response takes no further partition once it has copied so much. */
    private static final int HEAP_BYTES_MAX = 512 << 10;

    private static final byte RECORD_LIMIT_MODE = 1;

    private final RequestContext context;
    private final Executor threads;
    private final ShareFetchRequestData request;
    private final ShareRequests shares;
    private final Member member;
    private final ShareSession session;
    private final int bytesMax;
    private final long deadlineNanos;
    private final ShareFetchResponse response;
    private final Map<SharePartitionKey, AcquiredRecords> locked = new LinkedHashMap<>();
    private final AtomicBoolean waiting = new AtomicBoolean();
    private List<SharePartition> waitingFor = List.of();
    private @Nullable Future<?> timer;

    PendingShareFetch(
            RequestContext context,
            Executor threads,
            ShareFetchRequestData request,
            ShareRequests shares,
            Member member,
            ShareSession session,
            int bytesMax) {
        this.context = context;
        this.threads = threads;
        this.request = request;
        this.shares = shares;
        this.member = member;
        this.session = session;
        this.bytesMax = bytesMax;
        this.deadlineNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.maxWaitMs());
        this.response = new ShareFetchResponse(shares.image().get(), context.listenerName());
    }

    void start() {
        run(() -> {
            var _ = shares.acknowledge(context.access(), member.memberId(), acknowledgements())
                    .whenComplete((results, failure) -> {
                        if (results == null) {
                            completeExceptionally(failure);
                        } else {
                            run(() -> acknowledged(results));
                        }
                    });
        });
    }

    /** Runs a step of the request in the blocking pool. */
    private void run(Runnable step) {
        try {
            threads.execute(() -> {
                try {
                    step.run();
                } catch (RuntimeException e) {
                    locked.values().forEach(AcquiredRecords::release);
                    completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException shutdown) {
            completeExceptionally(shutdown);
        }
    }

    private Map<SharePartitionKey, List<Acknowledgement>> acknowledgements() {
        Map<SharePartitionKey, List<Acknowledgement>> all = new LinkedHashMap<>();
        request.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> !partition.acknowledgementBatches().isEmpty())
                        .forEach(partition -> all.put(
                                new SharePartitionKey(member.groupId(), topic.topicId(), partition.partitionIndex()),
                                partition.acknowledgementBatches().stream()
                                        .map(batch -> new Acknowledgement(
                                                batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                                        .toList())));
        return all;
    }

    private void acknowledged(Map<SharePartitionKey, Errors> results) {
        results.forEach(response::acknowledged);
        if (ShareSessions.isFinal(request.shareSessionEpoch())) {
            shares.sessions().close(member, session);
            respond();
        } else if (!isHttp() && (request.isRenewAck() || request.maxRecords() <= 0 || bytesMax <= 0)) {
            respond();
        } else {
            acquireOrWait();
        }
    }

    /** HTTP workers share a session, and do not wait here. Their fetch names its partitions, and loads them even if it wants no record. */
    private boolean isHttp() {
        return HttpMembers.contains(member.memberId());
    }

    private void acquireOrWait() {
        List<SharePartition> partitions = new ArrayList<>();
        boolean hasRecords = context.connected() && acquire(partitions);
        boolean isLate = context.nanoTime() - deadlineNanos >= 0;
        if (hasRecords) {
            respondWithRecords();
        } else if (response.isUrgent() || isLate || !context.connected()) {
            respond();
        } else {
            await(partitions);
        }
    }

    /** @param partitions gets the partitions that this broker leads */
    private boolean acquire(List<SharePartition> partitions) {
        long recordsLeft = request.maxRecords();
        int bytesLeft = bytesMax;
        int heapBytes = 0;
        boolean hasLastDelivery = false;
        for (SharePartitionKey key :
                isHttp() ? ShareFetchHandler.added(member.groupId(), request) : session.partitions()) {
            ShareRequests.Led led = shares.led(context.access(), key);
            Partition partition = led.partition();
            if (partition == null) {
                response.failed(key, led.error());
                continue;
            }
            SharePartition sharePartition = shares.partitions().open(key, partition);
            partitions.add(sharePartition);
            if (isHttp() && !sharePartition.isLoaded()) {
                response.failed(key, Errors.COORDINATOR_LOAD_IN_PROGRESS);
            }
            if (recordsLeft <= 0 || bytesLeft <= 0 || heapBytes >= HEAP_BYTES_MAX || hasLastDelivery) {
                continue;
            }
            AcquiredRecords acquired;
            try {
                acquired = sharePartition.acquire(
                        member.memberId(),
                        Math.min(bytesLeft, PARTITION_BYTES_MAX),
                        (int) recordsLeft,
                        request.shareAcquireMode() == RECORD_LIMIT_MODE,
                        !locked.isEmpty());
            } catch (CorruptRecordException damaged) {
                response.failed(key, DamagedReads.error(partition, damaged));
                partitions.removeLast(); // it would wake the fetch at once, for the same records
                continue;
            }
            if (isHttp() && acquired.isDownloading()) {
                response.failed(key, Errors.OFFSET_NOT_AVAILABLE); // without an error, the queue would look empty
            } else if (!acquired.isEmpty()) {
                hasLastDelivery = isLastDelivery(acquired);
                locked.put(key, acquired);
                heapBytes += acquired.heapBytes();
                recordsLeft -= acquired.count();
                bytesLeft -= acquired.records().sizeInBytes();
            }
        }
        return recordsLeft < request.maxRecords();
    }

    private boolean isLastDelivery(AcquiredRecords acquired) {
        return shares.partitions()
                .settings(member.groupId())
                .limits()
                .comesAlone(acquired.ranges().getFirst().deliveryCount());
    }

    private void await(List<SharePartition> partitions) {
        long delayNanos = Math.max(0, deadlineNanos - context.nanoTime());
        waitingFor = partitions;
        waiting.set(true);
        timer = context.eventLoop().schedule(this::wake, delayNanos, TimeUnit.NANOSECONDS);
        partitions.forEach(partition -> partition.await(this));
        if (isDone()) {
            partitions.forEach(partition -> partition.cancel(this));
        }
    }

    @Override
    public boolean wake() {
        if (!waiting.compareAndSet(true, false)) {
            return false;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        run(this::acquireOrWait);
        return true;
    }

    private void respondWithRecords() {
        var decided = Futures.collect(
                locked.values().stream().map(AcquiredRecords::mayBeSent).toList());
        if (!decided.isDone()) {
            var _ = decided.whenComplete((_, _) -> run(this::respondWithRecords));
            return;
        }
        locked.forEach((key, acquired) -> {
            if (acquired.mayBeSent().join()) {
                response.acquired(key, acquired);
            } else {
                acquired.release();
            }
        });
        respond();
    }

    private void respond() {
        List<SharePartition> partitions = waitingFor;
        complete(response.build(
                shares.partitions().settings(member.groupId()).limits().lockMs()));
        partitions.forEach(partition -> partition.cancel(this));
    }
}
