package io.millrace.broker.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardLogReaderTest {
    @Test
    void loadsNoDamagedBatchAndReportsIt(@TempDir Path directory) throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.create("t", 1);
            broker.produce("t", 0, "a");
            broker.produce("t", 0, "b");
            PartitionLog log = broker.partition("t", 0).log().join();
            Path segment = directory.resolve("data/topics/t-0/00000000000000000000.log");
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[] {'x'}), log.sizeInBytes() - 2);
            }
            AtomicLong loadedBytes = new AtomicLong();

            CompletableFuture<Void> loading = new ShardLogReader(
                            () -> broker.partition("t", 0), new CompletableFuture<>(), 1 << 20, broker.blocking)
                    .run(chunk -> loadedBytes.addAndGet(chunk.remaining()));

            assertThat(loading).failsWithin(Duration.ofMinutes(1));
            assertThat(loadedBytes).hasValue(log.sizeInBytes() / 2);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !log.damage().isEmpty());
        }
    }

    @Test
    void waitsForTheTruncationThatBeganBeforeTheElection(@TempDir Path directory) throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.create("t", 1);
            broker.produce("t", 0, "a");
            broker.produce("t", 0, "b");
            Partition partition = broker.partition("t", 0);
            int self = partition.leader();
            List<Integer> replicas = List.of(self, self + 1);
            partition.update(new PartitionImage(replicas, replicas, self + 1, 5, 5), partition.settings());
            CompletableFuture<Void> slowDisk = new CompletableFuture<>();
            var truncation = partition.truncate(5, log -> slowDisk.thenCompose(_ -> log.truncate(1)));
            partition.update(new PartitionImage(replicas, replicas, self, 6, 6), partition.settings());
            AtomicLong loadedBytes = new AtomicLong();

            CompletableFuture<Void> loading = new ShardLogReader(
                            () -> partition, new CompletableFuture<>(), 1 << 20, Runnable::run)
                    .run(chunk -> loadedBytes.addAndGet(chunk.remaining()));
            assertThat(loadedBytes).hasValue(0);
            slowDisk.complete(null);

            assertThat(truncation).succeedsWithin(Duration.ofMinutes(1));
            assertThat(loading).succeedsWithin(Duration.ofMinutes(1));
            assertThat(loadedBytes).hasValue(partition.log().join().sizeInBytes());
        }
    }
}
