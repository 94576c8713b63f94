package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.NotAppendedException;
import io.millrace.coordinator.ShardLog;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a coordinator on real threads while appends fail and shards get new leader epochs. */
class GroupConcurrencyTest {
    private static final int SHARDS = 3;
    private static final int WRITERS = 4;
    private static final int COMMITS = 3_000;
    private static final GroupClient CLIENT = new GroupClient((short) 8, "client", "/127.0.0.1");
    private static final GroupConfig CONFIG = new GroupConfig(
            SHARDS,
            6_000,
            60_000,
            0,
            100,
            100,
            3_600_000,
            600_000,
            () -> 2_000,
            10,
            200,
            ShareGroupConfig.DEFAULTS,
            StreamsGroupConfig.DEFAULTS);

    private final long seed = ModelSeeds.single();

    /** A log in memory that completes appends on its own threads and rejects some of them at random. */
    private final class MemoryLog implements ShardLog {
        private final Map<Integer, List<ByteBuffer>> batches = new ConcurrentHashMap<>();
        private final Map<Integer, Integer> leaderEpochs = new HashMap<>();
        private final ExecutorService threads = Executors.newFixedThreadPool(2);
        private final Random random = new Random(seed);

        @Override
        public CompletableFuture<Long> append(
                int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms) {
            boolean isRejected = random.nextInt(20) == 0;
            CompletableFuture<Long> future = new CompletableFuture<>();
            threads.execute(() -> {
                if (!isRejected && store(shard, leaderEpoch, batch)) {
                    future.complete(0L);
                } else {
                    future.completeExceptionally(new NotAppendedException(Errors.NOT_ENOUGH_REPLICAS));
                }
            });
            return future;
        }

        /** Rejects batches of earlier leader epochs. */
        private synchronized boolean store(int shard, int leaderEpoch, ByteBuffer batch) {
            return leaderEpoch >= leaderEpochs.getOrDefault(shard, 0)
                    && batches.computeIfAbsent(shard, id -> new CopyOnWriteArrayList<>())
                            .add(batch);
        }

        private synchronized void startEpoch(int shard, int leaderEpoch) {
            leaderEpochs.put(shard, leaderEpoch);
        }

        @Override
        public CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader) {
            return CompletableFuture.runAsync(
                    () -> {
                        startEpoch(shard, leaderEpoch);
                        batches.getOrDefault(shard, List.of()).forEach(batch -> sink.accept(batch.duplicate()));
                    },
                    reader);
        }
    }

    @Test
    @Timeout(300)
    void answersAllRequestsAndKeepsAcknowledgedOffsets() throws Exception {
        MemoryLog log = new MemoryLog();
        try (CoordinatorThreads threads = new CoordinatorThreads(2);
                GroupCoordinator coordinator = GroupCoordinatorFactory.coordinator(CONFIG, threads.environment(log));
                ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
            IntStream.range(0, SHARDS).forEach(shard -> coordinator.onElection(shard, 1));
            List<Future<Map<String, Long>>> acknowledged = new ArrayList<>();
            for (int writer = 0; writer < WRITERS; writer++) {
                String prefix = "g" + writer;
                acknowledged.add(writers.submit(() -> commitOffsets(coordinator, prefix)));
            }
            for (int epoch = 2; epoch < 12; epoch++) {
                // Spreads the elections over the time in which the writers commit offsets.
                TimeUnit.MILLISECONDS.sleep(20);
                coordinator.onElection(epoch % SHARDS, epoch);
            }
            for (Future<Map<String, Long>> offsets : acknowledged) {
                for (Map.Entry<String, Long> offset : offsets.get().entrySet()) {
                    assertThat(fetchOffset(coordinator, offset.getKey()))
                            .as("seed %d, %s", seed, offset.getKey())
                            .isGreaterThanOrEqualTo(offset.getValue());
                }
            }
        } finally {
            log.threads.shutdown();
        }
    }

    /**
     * Commits increasing offsets, waits for all responses and returns the highest acknowledged offset of each group.
     */
    private static Map<String, Long> commitOffsets(GroupCoordinator coordinator, String prefix) {
        Map<String, Long> acknowledged = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        for (long i = 1; i <= COMMITS; i++) {
            String group = prefix + "-" + i % 5;
            long offset = i;
            responses.add(coordinator
                    .commitOffsets(CLIENT, request(group, offset))
                    .thenAccept(response -> {
                        if (response.topics().getFirst().partitions().getFirst().errorCode() == Errors.NONE.code()) {
                            acknowledged.merge(group, offset, Math::max);
                        }
                    }));
        }
        CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new)).join();
        return acknowledged;
    }

    private static OffsetCommitRequestData request(String group, long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(-1)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(0)
                                .setCommittedOffset(offset)))));
    }

    /** Repeats the request while the shard is loaded. */
    private static long fetchOffset(GroupCoordinator coordinator, String group) throws InterruptedException {
        OffsetFetchRequestGroup request =
                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        while (true) {
            var response = coordinator.fetchOffsets(CLIENT, request, true).join();
            if (response.errorCode() == Errors.NONE.code()) {
                return response.topics().getFirst().partitions().getFirst().committedOffset();
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }
}
