package io.millrace.storage.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.TransactionVerificationState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTasksTest {
    private static final int THREADS = 4;
    private static final int APPENDS_PER_THREAD = 2_000;

    @TempDir
    private Path data;

    private static final class Outcomes {
        private final ConcurrentLinkedQueue<AppendOutcome> received = new ConcurrentLinkedQueue<>();
        private final CountDownLatch complete;

        Outcomes(int expected) {
            complete = new CountDownLatch(expected);
        }

        void add(AppendOutcome outcome) {
            received.add(outcome);
            complete.countDown();
        }

        List<Long> offsets() throws InterruptedException {
            complete.await();
            return received.stream()
                    .map(outcome -> ((AppendOutcome.Appended) outcome).baseOffset())
                    .toList();
        }
    }

    private static LogAppend append(ByteBuffer batches, Outcomes outcomes) {
        return LogAppend.of(batches, 0, Origin.CLIENT, outcomes::add);
    }

    @Test
    void appendsOnTheCallingThreadWithMemoryDurability() {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(TestConfigs.memory());
            CompletableFuture<Thread> writer = new CompletableFuture<>();
            log.append(LogAppend.of(
                    Batches.batch(1, "a"), 0, Origin.CLIENT, outcome -> writer.complete(Thread.currentThread())));
            assertThat(writer).isCompletedWithValue(Thread.currentThread());
        }
    }

    @Test
    void writesDelayedAppendsTogether() throws IOException {
        SimStore store = new SimStore("/a");
        PartitionLog log = store.log(0, TestConfigs.memory());
        var _ = store.append(log, Batches.batch(1, "first"));
        List<Runnable> writes = new ArrayList<>();
        List<AppendOutcome> outcomes = new ArrayList<>();

        for (String value : List.of("a", "b", "c")) {
            log.append(LogAppend.of(
                    Batches.batch(1, value),
                    0,
                    Origin.CLIENT,
                    TransactionVerificationState.NONE,
                    writes::add,
                    outcomes::add));
        }
        assertThat(outcomes).isEmpty();
        writes.removeFirst().run();

        assertThat(outcomes).hasSize(3);
        writes.forEach(Runnable::run);
        assertThat(TestStore.values(log, 0)).containsExactly("first", "a", "b", "c");
    }

    @Test
    void keepsTheOrderOfEachThreadThatAppends() throws InterruptedException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(TestConfigs.memory());
            Outcomes outcomes = new Outcomes(THREADS * APPENDS_PER_THREAD);
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                int producer = i;
                threads.add(Thread.ofPlatform().start(() -> {
                    for (int j = 0; j < APPENDS_PER_THREAD; j++) {
                        log.append(append(Batches.batch(1, producer + "-" + j), outcomes));
                    }
                }));
            }
            for (Thread thread : threads) {
                thread.join();
            }
            // callbacks run in the order of the log
            assertThat(outcomes.offsets())
                    .isEqualTo(LongStream.range(0, THREADS * APPENDS_PER_THREAD)
                            .boxed()
                            .toList());
            List<String> values = TestStore.values(log, 0);
            for (int i = 0; i < THREADS; i++) {
                String producer = i + "-";
                assertThat(values.stream().filter(value -> value.startsWith(producer)))
                        .containsExactlyElementsOf(LongStream.range(0, APPENDS_PER_THREAD)
                                .mapToObj(j -> producer + j)
                                .toList());
            }
        }
    }

    @Test
    void allowsAppendsFromACallback() throws InterruptedException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(TestConfigs.memory());
            Outcomes outcomes = new Outcomes(2);
            log.append(LogAppend.of(Batches.batch(1, "first"), 0, Origin.CLIENT, outcome -> {
                outcomes.add(outcome);
                log.append(append(Batches.batch(1, "second"), outcomes));
            }));
            assertThat(outcomes.offsets()).containsExactly(0L, 1L);
            assertThat(TestStore.values(log, 0)).containsExactly("first", "second");
        }
    }

    @Test
    void runsFourRoundsOnTheCallingThreadAndLeavesTheRestToTheAppender() throws InterruptedException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(TestConfigs.memory());
            Outcomes outcomes = new Outcomes(6);
            var writers = new ConcurrentLinkedQueue<Thread>();

            appendOneAfterTheOther(log, 6, outcomes, writers);

            assertThat(outcomes.offsets()).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
            assertThat(writers)
                    .map(writer -> writer.equals(Thread.currentThread()))
                    .containsExactly(true, true, true, true, false, false);
        }
    }

    /** Each append is queued when the one before it is written, so it needs a round of its own. */
    private static void appendOneAfterTheOther(PartitionLog log, int count, Outcomes outcomes, Queue<Thread> writers) {
        log.append(LogAppend.of(Batches.batch(1, "v"), 0, Origin.CLIENT, outcome -> {
            writers.add(Thread.currentThread());
            outcomes.add(outcome);
            if (count > 1) {
                appendOneAfterTheOther(log, count - 1, outcomes, writers);
            }
        }));
    }

    @Test
    void rejectsAppendsAfterTheStoreIsClosed() {
        PartitionLog memory;
        PartitionLog disk;
        try (TestStore store = new TestStore(data)) {
            memory = store.log(TestConfigs.memory());
            disk = store.store()
                    .open(new TopicIdPartition(TestStore.EVENTS.topicId(), 1, "events"), LogConfig.DEFAULTS)
                    .join();
            TestStore.append(memory, Batches.batch(1, "before"));
            TestStore.append(disk, Batches.batch(1, "before"));
        }
        for (PartitionLog log : List.of(memory, disk)) {
            assertThat(TestStore.append(log, Batches.batch(1, "after")))
                    .isEqualTo(new AppendOutcome.Refused(Errors.KAFKA_STORAGE_ERROR, "the log store is closed"));
        }
    }

    @Test
    void completesAllAppendsWhileTheStoreIsClosed() throws InterruptedException {
        Outcomes outcomes = new Outcomes(THREADS * APPENDS_PER_THREAD);
        List<Thread> threads = new ArrayList<>();
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(TestConfigs.memory());
            CountDownLatch half = new CountDownLatch(THREADS * APPENDS_PER_THREAD / 2);
            for (int i = 0; i < THREADS; i++) {
                threads.add(Thread.ofPlatform().start(() -> {
                    for (int j = 0; j < APPENDS_PER_THREAD; j++) {
                        log.append(append(Batches.batch(1, "v"), outcomes));
                        half.countDown();
                    }
                }));
            }
            half.await();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        outcomes.complete.await();
        long acknowledged = outcomes.received.stream()
                .filter(AppendOutcome.Appended.class::isInstance)
                .count();
        try (TestStore store = new TestStore(data)) {
            assertThat(TestStore.values(store.log(), 0)).hasSize(Math.toIntExact(acknowledged));
        }
    }
}
