package io.millrace.coordinator.group;

import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.ShardLog;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.storage.TransactionVerificationState;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Measures the throughput of offset commits on a log that commits immediately or after a delay. Run it by hand.
 *
 * <p>Arguments: number of groups, pending commits, time until an append is committed (ms), seconds per round.
 */
public final class OffsetCommitBenchmark {
    private static final int PARTITIONS = 4;
    private static final GroupClient CLIENT = new GroupClient((short) 8, "load", "/127.0.0.1");

    private final LongAdder batches = new LongAdder();

    private OffsetCommitBenchmark() {}

    public static void main(String[] args) throws InterruptedException {
        int groups = argument(args, 0, 100);
        int pendingCommits = argument(args, 1, 1_000);
        int commitMs = argument(args, 2, 0);
        int seconds = argument(args, 3, 5);
        new OffsetCommitBenchmark().run(groups, pendingCommits, commitMs, seconds);
    }

    private static int argument(String[] args, int index, int defaultValue) {
        return args.length > index ? Integer.parseInt(args[index]) : defaultValue;
    }

    private void run(int groups, int pendingCommits, int commitMs, int seconds) throws InterruptedException {
        try (CoordinatorThreads threads = new CoordinatorThreads(2);
                GroupCoordinator coordinator = GroupCoordinatorFactory.coordinator(
                        GroupConfig.DEFAULTS, threads.environment(new DiscardingLog(commitMs)))) {
            for (int shard = 0; shard < GroupConfig.DEFAULTS.offsetsTopicPartitions(); shard++) {
                coordinator.onElection(shard, 1);
            }
            awaitLoaded(coordinator, groups);
            for (int round = 0; round < 3; round++) {
                measure(coordinator, groups, pendingCommits, seconds);
            }
        }
    }

    /** Commits an offset in each group until that succeeds. */
    private static void awaitLoaded(GroupCoordinator coordinator, int groups) throws InterruptedException {
        for (int group = 0; group < groups; group++) {
            while (!isSuccessful(coordinator
                    .commitOffsets(CLIENT, request("group-" + group, 0))
                    .join())) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
        }
    }

    private static boolean isSuccessful(OffsetCommitResponseData response) {
        return response.topics().getFirst().partitions().getFirst().errorCode() == Errors.NONE.code();
    }

    private void measure(GroupCoordinator coordinator, int groups, int pendingCommits, int seconds)
            throws InterruptedException {
        Semaphore permits = new Semaphore(pendingCommits);
        LongAdder successful = new LongAdder();
        LongAdder failed = new LongAdder();
        long batchesBefore = batches.sum();
        long cpuBefore = cpuNanos();
        long start = System.nanoTime();
        long end = start + TimeUnit.SECONDS.toNanos(seconds);
        for (long i = 0; System.nanoTime() < end; i++) {
            permits.acquire();
            var _ = coordinator
                    .commitOffsets(CLIENT, request("group-" + i % groups, i))
                    .thenAccept(response -> {
                        (isSuccessful(response) ? successful : failed).increment();
                        permits.release();
                    });
        }
        permits.acquire(pendingCommits);
        double elapsed = (System.nanoTime() - start) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%,.0f commits/s of %d partitions, %d failed, %.1f us CPU per commit (with the driver), %.1f commits"
                        + " per batch%n",
                successful.sum() / elapsed,
                PARTITIONS,
                failed.sum(),
                (cpuNanos() - cpuBefore) / 1e3 / successful.sum(),
                (double) successful.sum() / (batches.sum() - batchesBefore));
    }

    private static OffsetCommitRequestData request(String group, long offset) {
        OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic().setName("topic");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            topic.partitions()
                    .add(new OffsetCommitRequestPartition()
                            .setPartitionIndex(partition)
                            .setCommittedOffset(offset)
                            .setCommittedMetadata(""));
        }
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(-1)
                .setTopics(List.of(topic));
    }

    private static long cpuNanos() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? system.getProcessCpuTime()
                : 0;
    }

    /** Acknowledges appends without storing them. */
    private final class DiscardingLog implements ShardLog {
        private final int commitMs;

        DiscardingLog(int commitMs) {
            this.commitMs = commitMs;
        }

        @Override
        public CompletableFuture<Long> append(
                int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms) {
            batches.increment();
            return commitMs == 0
                    ? CompletableFuture.completedFuture(1L)
                    : new CompletableFuture<Long>().completeOnTimeout(1L, commitMs, TimeUnit.MILLISECONDS);
        }

        @Override
        public CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
