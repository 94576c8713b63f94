package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.OpenFileLimits;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenFileLimitsTest {
    @TempDir
    Path data;

    @Test
    void limitsOpenFilesOfReaders() {
        LogStoreConfig config = TestStore.withOpenFiles(data, OpenFileLimits.keeping(4));
        try (TestStore store = new TestStore(config)) {
            PartitionLog log = store.log(TestConfigs.segmentBytes(200));
            for (int i = 0; i < 60; i++) {
                TestStore.append(log, Batches.sized(i, 150));
            }
            assertThat(TestStore.values(log, 0)).hasSize(60);
            assertThat(store.store().openFileCount()).isLessThanOrEqualTo(4);
        }
    }

    @Test
    void limitsFilesInUseAndClosesThemAfterTheRead() {
        try (TestStore store = new TestStore(TestStore.withOpenFiles(data, new OpenFileLimits(4, 10)))) {
            List<LogSlice> slices = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                PartitionLog log = manyLogs(store, i);
                TestStore.append(log, Batches.batch(1, "a"));
                slices.add(log.read(0, 1_000, log.end(), false));
            }
            assertThat(slices).filteredOn(slice -> !slice.isEmpty()).hasSize(10);
            PartitionLog last = manyLogs(store, 29);
            slices.add(last.read(0, 1_000, last.end(), true));
            assertThat(slices.getLast().isEmpty())
                    .as("the first read of a fetch is empty")
                    .isFalse();

            slices.forEach(LogSlice::release);

            assertThat(store.store().openFileCount()).isEqualTo(4);
        }
    }

    @Test
    void limitsOpenFilesOfAppends() {
        LogStoreConfig config = TestStore.withOpenFiles(data, OpenFileLimits.keeping(4));
        try (TestStore store = new TestStore(config)) {
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 60; i++) {
                    PartitionLog log = manyLogs(store, i);
                    assertThat(TestStore.append(log, Batches.batch(1, round + "-" + i)))
                            .isInstanceOf(AppendOutcome.Appended.class);
                }
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                store.store().checkpoint();
                return store.store().openWriterCount() <= 8;
            });
            assertThat(TestStore.append(manyLogs(store, 0), Batches.batch(1, "after")))
                    .isInstanceOf(AppendOutcome.Appended.class);
        }
        try (TestStore store = new TestStore(config)) {
            assertThat(TestStore.values(manyLogs(store, 0), 0)).containsExactly("0-0", "1-0", "2-0", "after");
            for (int i = 1; i < 60; i++) {
                assertThat(TestStore.values(manyLogs(store, i), 0)).containsExactly("0-" + i, "1-" + i, "2-" + i);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closesFilesOfABurstOfAppendsAtCheckpointsOrWhenNoDescriptorIsLeft(boolean outOfFiles) throws IOException {
        Random random = new Random(3);
        SimDisk disk = new SimDisk(() -> 0, random);
        ManualWorkers workers = new ManualWorkers();
        LogStoreConfig config = TestStore.withOpenFiles(Path.of("/data"), OpenFileLimits.keeping(4));
        DiskLogStore store = DiskLogStore.open(config, disk, workers, PreviousLogDirs.NONE);
        IntStream.range(0, 200).forEach(partition -> appendInMemory(store, partition));
        assertThat(store.openWriterCount()).isEqualTo(200);

        for (int round = 0; round < 4; round++) {
            workers.drain(random);
            if (outOfFiles) {
                disk.add(SimFault.outOfFiles(
                        Set.of(SimOp.OPEN), path -> path.toString().contains("events-200")));
                IntStream.range(0, 25).forEach(_ -> appendInMemory(store, 200));
            } else {
                store.checkpoint();
            }
        }

        assertThat(store.openWriterCount()).isLessThanOrEqualTo(8);
    }

    private static void appendInMemory(DiskLogStore store, int partition) {
        store.open(new TopicIdPartition(TestStore.EVENTS.topicId(), partition, "events"), TestConfigs.memory())
                .join()
                .append(LogAppend.of(Batches.batch(1, "a"), 0, LogAppend.Origin.CLIENT, _ -> {}));
    }

    private static PartitionLog manyLogs(TestStore store, int partition) {
        TopicIdPartition log = new TopicIdPartition(TestStore.EVENTS.topicId(), partition, "events");
        return store.store().open(log, LogConfig.DEFAULTS).join();
    }
}
