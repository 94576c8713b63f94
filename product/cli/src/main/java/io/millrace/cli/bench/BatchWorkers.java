package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import io.millrace.protocol.wire.BatchFetcher;
import io.millrace.protocol.wire.EncodedProduce;
import io.millrace.protocol.wire.ProducePipeline;
import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The threads that write and read batches. Each leader has several lanes, and each lane has some of its partitions, a writer and a reader.
 * They connect again when their partitions change, and after a failure that may pass. A batch is never sent twice.
 */
final class BatchWorkers implements AutoCloseable {
    /** Requests on each connection. */
    static final int IN_FLIGHT = 4;

    /** A connection starts with one request at a time, because a full pipeline can exceed a small quota by minutes. */
    private static final int SINGLE_REQUESTS = 2;

    private static final long BACKOFF_NANOS = 100_000_000;
    private static final long PAUSE_NANOS = 2_000_000;
    private static final int PARTITION_FETCH_BYTES = 2 << 20;

    private record Lane(Node broker, int index) {}

    private interface Work {
        void run(WireConnection connection, List<Integer> partitions, BooleanSupplier isAssigned) throws IOException;
    }

    private final AdminClientConfig config;
    private final String topic;
    private final MemoryRecords batch;
    private final int lanesPerBroker;
    private final BatchRun run;
    private final Map<Lane, Thread> writers = new HashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicBoolean staleLeaders = new AtomicBoolean(true);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile Map<Lane, List<Integer>> assignment = Map.of();
    private volatile @Nullable String lastProblem;
    private volatile boolean throttled;
    private volatile boolean closed;

    BatchWorkers(AdminClientConfig config, String topic, MemoryRecords batch, int lanesPerBroker, BatchRun run) {
        this.config = config;
        this.topic = topic;
        this.batch = batch;
        this.lanesPerBroker = lanesPerBroker;
        this.run = run;
    }

    /** Looks the leaders up at the start and after a problem, and gives each its lanes. Throws the first lasting failure of a thread. */
    void supervise(Supplier<List<TopicPartitionInfo>> partitions) {
        Throwable first = failure.get();
        if (first instanceof RecordTooLargeException || first instanceof RecordBatchTooLargeException) {
            throw CliException.failed(
                    "The broker rejects batches of " + batch.sizeInBytes()
                            + " bytes. Lower --batch-size and --record-size, or add --config max.message.bytes="
                            + batch.sizeInBytes() + '.',
                    first);
        }
        if (first != null) {
            throw CommandErrors.explain(first);
        }
        if (staleLeaders.getAndSet(false)) {
            try {
                assign(partitions.get());
            } catch (RetriableException e) {
                noteProblem("cannot look up the leaders: " + e.getMessage());
            }
        }
    }

    private void assign(List<TopicPartitionInfo> partitions) {
        Map<Node, Integer> counts = new HashMap<>();
        Map<Lane, List<Integer>> next = new HashMap<>();
        for (TopicPartitionInfo each : partitions) {
            if (each.leader() == null || each.leader().isEmpty()) {
                noteProblem("partition " + each.partition() + " has no leader");
            } else {
                var lane = new Lane(each.leader(), counts.merge(each.leader(), 1, Integer::sum) % lanesPerBroker);
                next.computeIfAbsent(lane, _ -> new ArrayList<>()).add(each.partition());
            }
        }
        assignment = next;
        next.keySet().forEach(lane -> writers.computeIfAbsent(lane, this::startLane));
    }

    /** Returns the writer. */
    private Thread startLane(Lane lane) {
        var request = new EncodedProduce(topic, batch, config.getString(CommonClientConfigs.CLIENT_ID_CONFIG));
        var readDelay = new QuotaDelay(BatchFetcher::throttleMs, () -> {
            throttled = true;
            run.readsThrottled();
        });
        var writeDelay = new QuotaDelay(EncodedProduce::throttleMs, () -> throttled = true);
        Work reading = (connection, partitions, isAssigned) -> read(readDelay, connection, partitions, isAssigned);
        Work writing =
                (connection, partitions, isAssigned) -> write(request, writeDelay, connection, partitions, isAssigned);
        start("bench-reader", () -> repeat(lane, readDelay, () -> closed, reading));
        start("bench-writer", () -> repeat(lane, writeDelay, () -> run.hasEnded(System.nanoTime()), writing));
        return threads.getLast();
    }

    private void start(String name, Runnable task) {
        threads.add(Thread.ofPlatform()
                .daemon()
                .name(name)
                .uncaughtExceptionHandler((_, e) -> failure.compareAndSet(null, e))
                .start(task));
    }

    private void repeat(Lane lane, QuotaDelay delay, BooleanSupplier isDone, Work work) {
        while (!isDone.getAsBoolean()) {
            List<Integer> partitions = assignment.get(lane);
            if (partitions == null) {
                LockSupport.parkNanos(BACKOFF_NANOS);
                continue;
            }
            try (WireConnection connection = SelectorChannel.connect(config, lane.broker(), delay)) {
                work.run(
                        connection,
                        partitions,
                        () -> !isDone.getAsBoolean() && partitions.equals(assignment.get(lane)));
            } catch (IOException | RetriableException | OffsetOutOfRangeException e) {
                // A former leader serves fetches as a follower, and may not have the offset yet.
                noteProblem("broker " + lane.broker().id() + ": " + e.getMessage());
                LockSupport.parkNanos(BACKOFF_NANOS);
            }
        }
    }

    private void write(
            EncodedProduce request,
            QuotaDelay delay,
            WireConnection connection,
            List<Integer> partitions,
            BooleanSupplier isAssigned)
            throws IOException {
        var pipeline = new ProducePipeline(connection, IN_FLIGHT);
        long sentBatches = 0;
        while (isAssigned.getAsBoolean()) {
            int partition = partitions.get((int) (sentBatches % partitions.size()));
            if (delay.remainingNanos(System.nanoTime()) == 0 && run.trySend(partition, System.nanoTime())) {
                long nowNanos = System.nanoTime();
                var sent = new BatchRun.Sent(partition, nowNanos, request.stamp(nowNanos, System.currentTimeMillis()));
                pipeline.send(request.to(partition), offset -> run.acknowledged(sent, offset, System.nanoTime()));
                if (++sentBatches <= SINGLE_REQUESTS || throttled) {
                    pipeline.flush();
                }
            } else {
                pipeline.flush();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        pipeline.flush();
    }

    private void read(QuotaDelay delay, WireConnection connection, List<Integer> partitions, BooleanSupplier isAssigned)
            throws IOException {
        // With another size, a response would end with a part of a batch, which is then sent again.
        int wholeBatches = Math.max(1, PARTITION_FETCH_BYTES / batch.sizeInBytes()) * batch.sizeInBytes();
        var fetcher = new BatchFetcher(connection, topic, wholeBatches, 2 * wholeBatches);
        partitions.forEach(partition -> fetcher.seek(partition, run.position(partition)));
        while (isAssigned.getAsBoolean()) {
            if (delay.remainingNanos(System.nanoTime()) == 0) {
                fetcher.poll((partition, bytes, _) -> run.read(partition, bytes, System.nanoTime()));
            } else {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private void noteProblem(String problem) {
        lastProblem = problem.replaceFirst("\\.+$", "");
        staleLeaders.set(true);
    }

    Optional<String> lastProblem() {
        return Optional.ofNullable(lastProblem);
    }

    boolean wasThrottled() {
        return throttled;
    }

    boolean isWriting() {
        return writers.values().stream().anyMatch(Thread::isAlive);
    }

    List<Thread> threads() {
        return List.copyOf(threads);
    }

    /** The threads end with their current requests, which cannot create the topic again. */
    @Override
    public void close() {
        closed = true;
        run.end(System.nanoTime());
    }
}
