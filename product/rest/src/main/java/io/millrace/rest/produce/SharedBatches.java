package io.millrace.rest.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.LeaderClient;
import io.millrace.rest.FencingWatch;
import io.millrace.rest.RestException;
import io.millrace.rest.produce.ProducerSlots.Lease;
import io.millrace.rest.produce.ProducerSlots.Partition;
import io.millrace.rest.produce.ProducerSlots.Sequence;
import io.millrace.rest.produce.RequestWrite.Part;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;

/**
 * Joins the records of concurrent requests of one user into batches, sends them to the leaders, and retries while a leader moves. A retry
 * has the same records and sequence, so that a leader stores them once. Records wait for no timer: only for the end of the event loop's round,
 * or for an earlier batch of their partition. Owned by one event loop.
 */
final class SharedBatches {
    private static final int IN_FLIGHT_MAX = 2;
    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int RETRY_MS = 100;

    private final ScheduledExecutorService eventLoop;
    private final Supplier<ClusterImage> image;
    private final ProducerSlots slots;
    private final Map<Target, PartitionQueue> queues = new HashMap<>();
    private Set<PartitionQueue> ready = new LinkedHashSet<>();
    private long cohorts;

    /** @param id of a partition, or of a leader */
    private record Target(ForwardedUser user, Uuid topic, int id) {}

    /** @param isInDoubt whether a leader may have stored an earlier attempt */
    private record Batch(PartitionQueue queue, List<Part> parts, int bytes, Lease lease, boolean isInDoubt) {
        int bytesWithHeader() {
            return DefaultRecordBatch.RECORD_BATCH_OVERHEAD + bytes;
        }

        Batch inDoubt() {
            parts.forEach(part -> part.request().doubt());
            return new Batch(queue, parts, bytes, lease, true);
        }

        RequestWrite first() {
            return parts.getFirst().request();
        }

        boolean isExpired() {
            return parts.stream().anyMatch(part -> part.request().isExpired());
        }
    }

    private final class PartitionQueue implements ProducerSlots.Waiter {
        private final Target target;
        private final Queue<Part> waiting = new ArrayDeque<>();
        private int inFlight;

        PartitionQueue(Target target) {
            this.target = target;
        }

        @Override
        public void wake() {
            schedule(this);
        }

        Batch take(Lease lease) {
            Part first = waiting.element();
            List<Part> parts = new ArrayList<>();
            int bytes = 0;
            do {
                parts.add(waiting.remove());
                bytes += parts.getLast().nextBytes;
            } while (!waiting.isEmpty()
                    && waiting.element().cohort == first.cohort
                    && bytes + waiting.element().nextBytes <= first.request().batchBytesMax);
            inFlight++;
            return new Batch(this, parts, bytes, lease, false);
        }
    }

    SharedBatches(
            ScheduledExecutorService eventLoop,
            Supplier<ClusterImage> image,
            Supplier<CompletableFuture<Long>> producerIds) {
        this.eventLoop = eventLoop;
        this.image = image;
        this.slots = new ProducerSlots(producerIds, eventLoop);
    }

    void add(Part part) {
        part.prepare();
        PartitionQueue queue = queues.computeIfAbsent(
                new Target(part.request().user, part.request().topic.id(), part.partition), PartitionQueue::new);
        queue.waiting.add(part);
        schedule(queue);
    }

    private void schedule(PartitionQueue queue) {
        if (!queue.waiting.isEmpty() && queue.inFlight < IN_FLIGHT_MAX && ready.add(queue) && ready.size() == 1) {
            eventLoop.execute(this::flush);
        }
    }

    private void flush() {
        Set<PartitionQueue> flushed = ready;
        ready = new LinkedHashSet<>();
        List<Batch> batches = new ArrayList<>();
        for (PartitionQueue queue : flushed) {
            Lease lease = slots.lease(new Partition(queue.target.topic(), queue.target.id()), queue);
            if (lease != null) {
                batches.add(queue.take(lease));
                schedule(queue);
            }
        }
        sendToLeaders(batches);
    }

    /** @param all at most one of each queue */
    private void sendToLeaders(List<Batch> all) {
        Map<Target, List<Batch>> byLeader = new HashMap<>();
        for (Batch batch : all) {
            Target partition = batch.queue().target;
            RequestWrite request = batch.first();
            TopicImage topic = image.get().topics().get(request.topic.name());
            if (topic == null || !topic.id().equals(partition.topic())) {
                end(
                        batch,
                        part -> part.fail(new RestException(
                                503, "The topic " + request.topic.name() + " has just been deleted")));
            } else if (request.isExpired()) {
                retry(batch, "Earlier records are not acknowledged yet.");
            } else if (topic.partitions().get(partition.id()).leader() < 0) {
                retry(batch, "It has no leader.");
            } else {
                int leader = topic.partitions().get(partition.id()).leader();
                byLeader.computeIfAbsent(new Target(partition.user(), topic.id(), leader), _ -> new ArrayList<>())
                        .add(batch);
            }
        }
        byLeader.forEach((leader, batches) -> sendAll(leader.id(), batches));
    }

    private void sendAll(int leader, List<Batch> batches) {
        int start = 0;
        int bytes = 0;
        for (int end = 1; end <= batches.size(); end++) {
            bytes += batches.get(end - 1).bytes();
            if (end == batches.size() || bytes + batches.get(end).bytes() > REQUEST_BYTES_MAX) {
                send(leader, batches.subList(start, end));
                start = end;
                bytes = 0;
            }
        }
    }

    private void send(int leader, List<Batch> batches) {
        CompletableFuture<Map<Integer, PartitionProduceResponse>> response =
                completedFuture(batches).thenCompose(all -> produce(leader, all));
        FencingWatch.start(response, leader, image, eventLoop);
        var _ = response.whenCompleteAsync(
                (results, failure) -> {
                    for (Batch batch : batches) {
                        if (failure == null) {
                            answered(
                                    batch,
                                    Objects.requireNonNull(
                                            results.get(batch.queue().target.id())));
                        } else {
                            failed(batch, RestException.of(failure));
                        }
                    }
                },
                eventLoop);
    }

    private static CompletableFuture<Map<Integer, PartitionProduceResponse>> produce(int leader, List<Batch> batches) {
        int bytes = batches.stream().mapToInt(Batch::bytesWithHeader).sum();
        ByteBuf memory = PooledByteBufAllocator.DEFAULT.directBuffer(bytes);
        try {
            RequestWrite first = batches.getFirst().first();
            return new LeaderClient(first.requests, leader)
                    .produce(first.topic.name(), encode(batches, memory), RequestWrite.TIMEOUT_MS);
        } finally {
            memory.release();
        }
    }

    private static Map<Integer, MemoryRecords> encode(List<Batch> batches, ByteBuf memory) {
        int start = 0;
        Map<Integer, MemoryRecords> byPartition = new LinkedHashMap<>();
        for (Batch batch : batches) {
            ByteBuffer buffer = memory.nioBuffer(start, batch.bytesWithHeader());
            start += batch.bytesWithHeader();
            try (MemoryRecordsBuilder builder =
                    MemoryRecords.builder(buffer, Compression.NONE, TimestampType.CREATE_TIME, 0)) {
                Sequence sequence = batch.lease().sequence();
                builder.setProducerState(sequence.producerId(), sequence.epoch(), sequence.first(), false);
                batch.parts().forEach(part -> part.next.forEach(entry -> builder.append(entry.content)));
                byPartition.put(batch.queue().target.id(), builder.build());
            }
        }
        return byPartition;
    }

    private void answered(Batch batch, PartitionProduceResponse result) {
        Errors error = Errors.forCode(result.errorCode());
        String message = Objects.requireNonNullElse(result.errorMessage(), error.message());
        if (error == Errors.NONE) {
            long[] offset = {result.baseOffset()};
            slots.release(
                    batch.lease(),
                    batch.parts().stream().mapToInt(part -> part.next.size()).sum());
            leave(batch, part -> {
                long first = offset[0];
                offset[0] += part.next.size();
                if (part.acknowledge(first, result.logAppendTimeMs())) {
                    add(part);
                }
            });
        } else if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER) { // the log has lost earlier batches
            slots.discard(batch.lease());
            leave(batch, part -> addAgain(batch, part, message));
        } else if (error == Errors.INVALID_PRODUCER_EPOCH) {
            slots.discardWithId(batch.lease());
            leave(batch, part -> addAgain(batch, part, message));
        } else if (!result.recordErrors().isEmpty()) {
            rejectInvalid(batch, result.recordErrors());
        } else if (error == Errors.POLICY_VIOLATION) {
            failed(batch, RestException.limited(message));
        } else {
            failed(batch, RestException.of(error.exception(message)));
        }
    }

    private void failed(Batch batch, RestException failure) {
        if (failure.status() == 503) {
            retry(batch.inDoubt(), failure.getMessage());
        } else if (failure.status() >= 500) {
            end(batch.inDoubt(), part -> part.fail(failure));
        } else if (batch.parts().size() > 1 && (failure.status() == 413 || failure.status() == 422)) {
            end(batch, part -> addToCohort(batch, part, ++cohorts));
        } else {
            end(batch, part -> part.fail(failure));
        }
    }

    /** The other parts go again without newer ones, whose invalid records could otherwise delay them for ever. */
    private void rejectInvalid(Batch batch, List<BatchIndexAndErrorMessage> errors) {
        long cohort = ++cohorts;
        NavigableMap<Integer, String> byIndex = new TreeMap<>();
        errors.forEach(error -> byIndex.put(error.batchIndex(), error.batchIndexErrorMessage()));
        int[] nextIndex = {0};
        end(batch, part -> {
            int first = nextIndex[0];
            nextIndex[0] += part.next.size();
            var error = byIndex.ceilingEntry(first);
            if (error == null || error.getKey() >= nextIndex[0]) {
                addToCohort(batch, part, cohort);
            } else {
                part.fail(new RestException(
                        422,
                        part.request().name(part.next.get(error.getKey() - first)) + " is rejected: "
                                + error.getValue()));
            }
        });
    }

    private void addToCohort(Batch batch, Part part, long cohort) {
        part.cohort = cohort;
        if (batch.isInDoubt()) {
            part.fail(unavailable(part, "The leader has refused a retry of their batch."));
        } else {
            add(part);
        }
    }

    /** A part of a batch in doubt cannot go into another batch, because no leader would recognise that as a retry. */
    private void addAgain(Batch batch, Part part, String reason) {
        if (!batch.isInDoubt() && part.request().mayRetry()) {
            add(part);
        } else {
            part.fail(unavailable(part, reason));
        }
    }

    private void retry(Batch batch, String reason) {
        var _ = eventLoop.schedule(
                () -> {
                    if (batch.isInDoubt()
                            && batch.lease().isIdempotent()
                            && !batch.isExpired()
                            && batch.parts().stream()
                                    .anyMatch(part -> part.request().mayRetry())) {
                        sendToLeaders(List.of(batch));
                    } else {
                        end(batch, part -> addAgain(batch, part, reason));
                    }
                },
                RETRY_MS,
                TimeUnit.MILLISECONDS);
    }

    private static RestException unavailable(Part part, String reason) {
        return new RestException(
                503,
                "Partition " + part.partition + " of " + part.request().topic.name()
                        + " has not acknowledged the records. Sending them again can duplicate them. Cause: " + reason);
    }

    /** Ends a batch that no leader has acknowledged. */
    private void end(Batch batch, Consumer<Part> next) {
        if (batch.isInDoubt()) {
            slots.discard(batch.lease());
        } else {
            slots.release(batch.lease(), 0);
        }
        leave(batch, next);
    }

    /** Frees the place of a batch in its queue, after each of its parts has ended or is queued again. */
    private void leave(Batch batch, Consumer<Part> next) {
        batch.parts().forEach(next);
        PartitionQueue queue = batch.queue();
        if (--queue.inFlight == 0 && queue.waiting.isEmpty()) {
            queues.remove(queue.target);
        }
        schedule(queue);
    }
}
