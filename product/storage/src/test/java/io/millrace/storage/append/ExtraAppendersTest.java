package io.millrace.storage.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.store.DiskLogStore;
import io.millrace.storage.work.ThreadWorkers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExtraAppendersTest {
    private static final int LOGS = 24;
    private static final int RECORDS = 100;

    private static DiskLogStore openWith32Cores(Path directory) throws IOException {
        return DiskLogStore.open(
                LogStoreConfig.of(directory), new FileDisk(), new ThreadWorkers("test", 32), PreviousLogDirs.NONE);
    }

    private static List<PartitionLog> logs(DiskLogStore store, LogConfig config) {
        return IntStream.range(0, LOGS)
                .mapToObj(
                        number -> store.open(SimStore.partition(number), config).join())
                .toList();
    }

    private static void append(PartitionLog log, String value, Consumer<AppendOutcome> done) {
        log.append(LogAppend.of(Batches.batch(1_000, value), 0, LogAppend.Origin.CLIENT, done));
    }

    @ParameterizedTest
    @CsvSource({"1,1", "7,1", "8,2", "32,8", "256,16"})
    void allowsOneAppenderForFourCores(int cores, int appenders) {
        try (var workers = new ThreadWorkers("test", cores)) {
            assertThat(workers.appendersMax()).isEqualTo(appenders);
        }
    }

    @Test
    void appendsToOtherLogsWhileTheAppenderIsBusy(@TempDir Path directory) throws IOException {
        var isBusy = new CompletableFuture<Void>();
        var release = new CompletableFuture<Void>();
        var appended = new AtomicInteger();
        try (DiskLogStore store = openWith32Cores(directory)) {
            List<PartitionLog> logs = logs(store, LogConfig.DEFAULTS);
            var next = new AtomicInteger();
            try {
                append(logs.getFirst(), "slow", _ -> {
                    isBusy.complete(null);
                    release.join();
                });
                isBusy.join();

                await().atMost(Duration.ofMinutes(1)).until(() -> {
                    append(logs.get(1 + next.getAndIncrement() % (LOGS - 1)), "v", _ -> appended.incrementAndGet());
                    return appended.get() > 0;
                });
            } finally {
                release.complete(null);
            }
        }
    }

    @Test
    void keepsTheOrderOfEachLogAndWritesAllBeforeAStop(@TempDir Path directory) throws IOException {
        LogConfig config = TestConfigs.segmentBytes(200_000);
        List<String> values = IntStream.range(0, RECORDS)
                .mapToObj(number -> number + "v".repeat(5_000))
                .toList();
        Queue<AppendOutcome> outcomes = new ConcurrentLinkedQueue<>();

        try (DiskLogStore store = openWith32Cores(directory)) {
            List<PartitionLog> logs = logs(store, config);
            values.forEach(value -> logs.forEach(log -> append(log, value, outcomes::add)));
        }

        assertThat(outcomes).hasSize(LOGS * RECORDS).hasOnlyElementsOfType(AppendOutcome.Appended.class);
        try (DiskLogStore store = openWith32Cores(directory)) {
            assertThat(logs(store, config))
                    .allMatch(log -> TestStore.values(log, 0).equals(values));
        }
    }
}
