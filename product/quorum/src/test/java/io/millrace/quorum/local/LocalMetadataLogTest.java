package io.millrace.quorum.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.TestSeed;
import io.millrace.metadata.command.CommandProcessor;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalMetadataLogTest {
    private static final LogLimits SMALL = new LogLimits(2_000, 1_000_000, 1_000_000, 64 << 20, 4 << 20);

    @TempDir
    private Path directory;

    private static LocalMetadataLog open(Path directory, LogLimits limits, CommandFile.Opener opener)
            throws IOException {
        return LocalMetadataLog.open(directory, Thread.ofPlatform().factory(), limits, opener, 0);
    }

    private static Applied apply(LocalMetadataLog log, MetadataCommand command) throws Exception {
        return log.submit(command).get(30, TimeUnit.SECONDS);
    }

    private static void createCluster(LocalMetadataLog log) throws Exception {
        for (MetadataCommand command : RandomCommands.newCluster()) {
            apply(log, command);
        }
    }

    private static CreateTopic topic(int number) {
        return new CreateTopic(
                "topic-" + number, new Uuid(number, 77), List.of(List.of(0)), Map.of("number", "" + number));
    }

    @Test
    void keepsTheImageWhenItIsReopened() throws Exception {
        ClusterImage before;
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            createCluster(log);
            assertThat(apply(log, new AllocateProducerIds(0, 10)).result())
                    .isEqualTo(new CommandResult.ProducerIds(0, 10));
            before = apply(log, topic(1)).image();
        }
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            assertThat(log.image()).isEqualTo(before);
            assertThat(apply(log, topic(2)).image().version()).isEqualTo(before.version() + 1);
        }
    }

    @Test
    void doesNotKeepTheResultsOfCommandsWhileItWaits() throws Exception {
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            createCluster(log);

            var result = new WeakReference<>(apply(log, topic(1)));

            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
                System.gc();
                return result.refersTo(null);
            });
        }
    }

    @Test
    void completesARefusedCommandWithoutChangingTheImage() throws Exception {
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            createCluster(log);
            ClusterImage before = log.image();
            Applied applied = apply(log, new DeleteTopic(new Uuid(5, 5)));
            assertThat(applied.result())
                    .isInstanceOfSatisfying(
                            CommandResult.Refused.class,
                            refused -> assertThat(refused.error()).isEqualTo(Errors.UNKNOWN_TOPIC_ID));
            assertThat(log.image()).isSameAs(before);
        }
    }

    @Test
    void notifiesListenersOfEveryImageOnceAndInOrder() throws Exception {
        List<Long> seen = Collections.synchronizedList(new ArrayList<>());
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            createCluster(log);
            List<CompletableFuture<Applied>> futures = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                futures.add(log.submit(topic(i)));
                if (i == 100) {
                    log.subscribe((before, after, delta) -> seen.add(after.version()));
                }
            }
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
            long first = seen.getFirst();
            assertThat(seen)
                    .containsExactlyElementsOf(IntStream.rangeClosed((int) first, 202)
                            .mapToObj(version -> (long) version)
                            .toList());
        }
    }

    @Test
    void notifiesOtherListenersWhenOneFails() throws Exception {
        List<Long> seen = Collections.synchronizedList(new ArrayList<>());
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            log.subscribe((before, after, delta) -> {
                if (after.version() > 0) {
                    throw new IllegalStateException("a bug");
                }
            });
            log.subscribe((before, after, delta) -> seen.add(after.version()));
            createCluster(log);
        }
        assertThat(seen).containsExactly(0L, 1L, 2L);
    }

    @Test
    void publishesTheImageBeforeItCompletesTheFuture() throws Exception {
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            createCluster(log);
            long version = log.submit(topic(1))
                    .thenApply(
                            applied -> log.image().version() - applied.image().version())
                    .get(30, TimeUnit.SECONDS);
            assertThat(version).isZero();
        }
    }

    @Test
    void flushesPendingCommandsTogether() throws Exception {
        AtomicInteger flushes = new AtomicInteger();
        CountDownLatch firstFlush = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        CommandFile.Opener opener = file -> new FaultyFile(CommandFile.open(file), () -> {
            flushes.incrementAndGet();
            firstFlush.countDown();
            await(proceed);
        });
        try (LocalMetadataLog log = open(directory, LogLimits.DEFAULTS, opener)) {
            List<CompletableFuture<Applied>> futures = new ArrayList<>();
            RandomCommands.newCluster().forEach(command -> futures.add(log.submit(command)));
            await(firstFlush);
            for (int i = 0; i < 100; i++) {
                futures.add(log.submit(topic(i)));
            }
            proceed.countDown();
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
        }
        assertThat(flushes.get()).isBetween(2, 3);
    }

    @Test
    void replacesCommandsByASnapshot() throws Exception {
        ClusterImage before;
        try (LocalMetadataLog log = open(directory, SMALL, CommandFile::open)) {
            createCluster(log);
            for (int i = 0; i < 100; i++) {
                apply(log, topic(i));
            }
            before = log.image();
        }
        assertThat(fileNames()).hasSize(3).anyMatch(name -> name.matches("snapshot-\\d{20}\\.image"));
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            assertThat(log.image()).isEqualTo(before);
        }
    }

    @Test
    void writesASnapshotOnCloseWhenManyCommandsWouldBeReplayed() throws Exception {
        LogLimits limits = new LogLimits(1 << 20, 1000, 5, 64 << 20, 4 << 20);
        ClusterImage before;
        try (LocalMetadataLog log = open(directory, limits, CommandFile::open)) {
            createCluster(log);
            for (int i = 0; i < 3; i++) {
                apply(log, topic(i));
            }
            before = log.image();
        }
        assertThat(fileNames()).anyMatch(name -> name.startsWith("snapshot-"));
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            assertThat(log.image()).isEqualTo(before);
        }
    }

    @Test
    void recoversRandomCommandsWithAndWithoutSnapshots(@TempDir Path other) throws Exception {
        long seed = TestSeed.next();
        RandomCommands commands = new RandomCommands(seed);
        Random random = new Random(seed);
        ClusterImage expected = ClusterImage.EMPTY;
        for (int round = 0; round < 10 || (!hasSnapshot() && round < 200); round++) {
            try (LocalMetadataLog snapshots = open(directory, SMALL, CommandFile::open);
                    LocalMetadataLog complete = LocalMetadataLog.open(other)) {
                assertThat(snapshots.image()).as("-Dseed=%d", seed).isEqualTo(expected);
                assertThat(complete.image()).as("-Dseed=%d", seed).isEqualTo(expected);
                List<MetadataCommand> next = round == 0 ? RandomCommands.newCluster() : List.of();
                for (int i = 0; i < next.size() + random.nextInt(60); i++) {
                    MetadataCommand command = i < next.size() ? next.get(i) : commands.next(expected);
                    expected = CommandProcessor.apply(expected, command).image();
                    apply(snapshots, command);
                    apply(complete, command);
                }
                assertThat(snapshots.image()).as("-Dseed=%d", seed).isEqualTo(expected);
            }
        }
        assertThat(fileNames()).as("-Dseed=%d", seed).anyMatch(name -> name.startsWith("snapshot-"));
    }

    private boolean hasSnapshot() throws IOException {
        return fileNames().stream().anyMatch(name -> name.startsWith("snapshot-"));
    }

    @Test
    void rejectsAllCommandsAfterAFailedFlush() throws Exception {
        AtomicBoolean isBroken = new AtomicBoolean();
        CommandFile.Opener opener = file -> new FaultyFile(CommandFile.open(file), () -> {
            if (isBroken.get()) {
                throw new IOException("Input/output error");
            }
        });
        ClusterImage before;
        try (LocalMetadataLog log = open(directory, LogLimits.DEFAULTS, opener)) {
            createCluster(log);
            before = log.image();
            isBroken.set(true);
            assertFails(log.submit(topic(1)), KafkaStorageException.class);
            isBroken.set(false);
            assertFails(log.submit(topic(2)), KafkaStorageException.class);
            assertThat(log.image()).isEqualTo(before);
            assertThat(log.failure()).succeedsWithin(Duration.ofSeconds(60));
        }
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            assertThat(log.image().version()).isBetween(before.version(), before.version() + 1);
        }
    }

    @Test
    void rejectsCommandsOnlyWhileTheDiskIsFull() throws Exception {
        AtomicBoolean isFull = new AtomicBoolean();
        CommandFile.Opener opener = file -> new FullFile(CommandFile.open(file), isFull);
        try (LocalMetadataLog log = open(directory, LogLimits.DEFAULTS, opener)) {
            createCluster(log);
            ClusterImage before = log.image();
            isFull.set(true);
            assertFails(log.submit(topic(1)), KafkaStorageException.class);
            assertThat(log.image()).isEqualTo(before);
            isFull.set(false);
            log.submit(topic(2)).get();
            assertThat(log.failure()).isNotDone();
        }
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            assertThat(log.image().topics()).hasSize(1);
        }
    }

    @Test
    void rejectsCommandsWhenClosed() throws Exception {
        LocalMetadataLog log = LocalMetadataLog.open(directory);
        log.close();
        log.close();
        assertFails(log.submit(topic(1)), KafkaStorageException.class);
    }

    @Test
    void writesPendingCommandsOnClose() throws Exception {
        List<CompletableFuture<Applied>> futures = new ArrayList<>();
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            RandomCommands.newCluster().forEach(command -> futures.add(log.submit(command)));
            for (int i = 0; i < 50; i++) {
                futures.add(log.submit(topic(i)));
            }
        }
        assertThat(futures).allMatch(CompletableFuture::isDone).noneMatch(CompletableFuture::isCompletedExceptionally);
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            assertThat(log.image().topics()).hasSize(50);
        }
    }

    @Test
    void rejectsCommandsWhileTooManyArePending() throws Exception {
        CountDownLatch proceed = new CountDownLatch(1);
        LogLimits limits = new LogLimits(4 << 20, 10_000, 1_000, 2_000, 1_000);
        CommandFile.Opener opener = file -> new FaultyFile(CommandFile.open(file), () -> await(proceed));
        try (LocalMetadataLog log = open(directory, limits, opener)) {
            List<CompletableFuture<Applied>> futures = new ArrayList<>();
            RandomCommands.newCluster().forEach(command -> futures.add(log.submit(command)));
            for (int i = 0; i < 100; i++) {
                futures.add(log.submit(topic(i)));
            }
            assertFails(futures.getLast(), TimeoutException.class);
            proceed.countDown();
            futures.getFirst().get(30, TimeUnit.SECONDS);
            assertThat(futures.get(2).get(30, TimeUnit.SECONDS).result()).isEqualTo(new CommandResult.Done());
        }
    }

    @Test
    void rejectsACommandThatIsTooLarge() throws Exception {
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            CreateTopic large = new CreateTopic(
                    "t",
                    new Uuid(1, 1),
                    List.of(List.of(0)),
                    Map.of("a", "x".repeat(LocalMetadataLog.MAX_COMMAND_BYTES)));
            assertFails(log.submit(large), InvalidRequestException.class);
        }
    }

    @Test
    void rejectsADirectoryInUse() throws Exception {
        try (LocalMetadataLog log = LocalMetadataLog.open(directory)) {
            assertThatThrownBy(() -> LocalMetadataLog.open(directory))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("in use")
                    .hasMessageContaining(directory.toString());
            createCluster(log);
        }
    }

    private List<String> fileNames() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }

    private static void assertFails(CompletableFuture<?> future, Class<? extends Exception> cause) {
        assertThatThrownBy(() -> future.get(30, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(cause);
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs before each flush, and may block or fail it. */
    private interface BeforeFlush {
        void run() throws IOException;
    }

    private record FaultyFile(CommandFile file, BeforeFlush beforeFlush) implements CommandFile {
        @Override
        public void append(ByteBuffer bytes) throws IOException {
            file.append(bytes);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void flush() throws IOException {
            beforeFlush.run();
            file.flush();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** Has space for only half of each write while the disk is full. */
    private record FullFile(CommandFile file, AtomicBoolean isFull) implements CommandFile {
        @Override
        public void append(ByteBuffer bytes) throws IOException {
            if (isFull.get()) {
                file.append(bytes.slice(bytes.position(), bytes.remaining() / 2));
                throw new IOException("No space left on device");
            }
            file.append(bytes);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void flush() throws IOException {
            file.flush();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
