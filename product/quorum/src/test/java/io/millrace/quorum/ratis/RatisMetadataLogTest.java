package io.millrace.quorum.ratis;

import static io.millrace.quorum.ratis.TestQuorum.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Raft group with one broker. */
@Timeout(300)
@Tag("system")
class RatisMetadataLogTest {
    @TempDir
    private Path directory;

    private TestQuorum group = new TestQuorum(Path.of(""));

    @BeforeEach
    void createGroup() {
        group = new TestQuorum(directory);
    }

    @AfterEach
    void closeGroup() {
        group.close();
    }

    private RatisMetadataLog created() throws Exception {
        RatisMetadataLog log = group.create(0, ClusterImage.EMPTY);
        for (MetadataCommand command : RandomCommands.newCluster()) {
            assertThat(apply(log, command).result()).isEqualTo(new CommandResult.Done());
        }
        return log;
    }

    private static CreateTopic topic(int number) {
        return new CreateTopic("topic-" + number, new Uuid(1, number + 1), List.of(List.of(0)), Map.of());
    }

    @Test
    void recoversAcknowledgedCommands() throws Exception {
        RatisMetadataLog log = created();
        ClusterImage image = apply(log, topic(1)).image();
        assertThat(image.topics()).containsKey("topic-1");
        assertThat(log.image()).isEqualTo(image);
        log.close();
        assertThat(group.start(0).latest().get(60, TimeUnit.SECONDS)).isEqualTo(image);
    }

    @Test
    void startsWithAnExistingImage() throws Exception {
        RandomCommands random = new RandomCommands(3);
        QuorumLogState state = QuorumLogState.of(ClusterImage.EMPTY);
        ClusterImage image = state.image();
        for (int i = 0; i < 50; i++) {
            image = CommandProcessor.apply(image, random.next(image)).image();
        }
        RatisMetadataLog log = group.create(0, image);
        assertThat(log.image()).isEqualTo(image);
        assertThat(apply(log, new AllocateProducerIds(0, 1)).image().version()).isEqualTo(image.version() + 1);
    }

    @Test
    void completesARefusedCommandWithoutChangingTheImage() throws Exception {
        RatisMetadataLog log = created();
        ClusterImage before = log.image();
        assertThat(apply(log, new AllocateProducerIds(0, -1)).result()).isInstanceOf(CommandResult.Refused.class);
        assertThat(log.image()).isSameAs(before);
    }

    @Test
    void notifiesListenersOfEveryImageOnceAndInOrder() throws Exception {
        RatisMetadataLog log = created();
        List<Long> seen = Collections.synchronizedList(new ArrayList<>());
        List<String> changedTopics = Collections.synchronizedList(new ArrayList<>());
        List<CompletableFuture<?>> futures = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            futures.add(log.submit(topic(i)));
            if (i == 100) {
                log.subscribe((before, after, delta) -> {
                    seen.add(after.version());
                    changedTopics.addAll(delta.topics());
                });
            }
        }
        CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
        long first = seen.getFirst();
        assertThat(seen)
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(first, 202).boxed().toList());
        assertThat(changedTopics).hasSize(200).doesNotHaveDuplicates();
    }

    /** Commands that are sent again after an election can overtake each other, so a pause of the JVM must not cause one. */
    @Test
    void keepsTheOrderOfConcurrentCommands() throws Exception {
        group.slowDown(Duration.ZERO, QuorumTest.STABLE);
        RatisMetadataLog log = created();
        List<CompletableFuture<Long>> producerIds = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            producerIds.add(log.submit(new AllocateProducerIds(0, 1))
                    .thenApply(applied -> ((CommandResult.ProducerIds) applied.result()).first()));
        }
        for (int i = 0; i < 300; i++) {
            assertThat(producerIds.get(i).get(60, TimeUnit.SECONDS)).isEqualTo(i);
        }
    }

    @Test
    void rejectsOnlyCommandsAboveTheMaximumSize() throws Exception {
        RatisMetadataLog log = created();
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, "g");
        String large = "x".repeat(RatisProperties.MAX_COMMAND_BYTES - 1000);
        apply(log, new ChangeConfigs(List.of(new ConfigChange(resource, Map.of("k", large), List.of()))));
        assertThat(log.image().configs(resource)).containsEntry("k", large);
        ChangeConfigs tooLarge = new ChangeConfigs(List.of(
                new ConfigChange(resource, Map.of("k", large + "y".repeat(1000)), List.of())));
        assertThatThrownBy(() -> apply(log, tooLarge)).hasCauseInstanceOf(InvalidRequestException.class);
        assertThat(apply(log, topic(1)).result()).isEqualTo(new CommandResult.Done());
    }

    @Test
    void rejectsAllCommandsAfterAFailedFlush() throws Exception {
        created().close();
        AtomicBoolean isBroken = new AtomicBoolean();
        RatisMetadataLog log = RatisMetadataLog.open(group.settings(0), directory -> {
            if (isBroken.get()) {
                throw new IOException("Input/output error");
            }
            DurableFiles.flush(directory);
        });
        ClusterImage last = apply(log, topic(0)).image();
        isBroken.set(true);
        List<CompletableFuture<?>> futures = new ArrayList<>();
        for (int i = 1; i <= 500; i++) {
            // enough for new segments, whose names are flushed
            futures.add(log.submit(new ChangeConfigs(List.of(new ConfigChange(
                    new ConfigResource(ConfigResource.Type.GROUP, "g" + i),
                    Map.of("k", "v".repeat(500)),
                    List.of())))));
        }
        assertThat(log.failure().get(60, TimeUnit.SECONDS)).hasStackTraceContaining("Input/output error");
        assertThatThrownBy(() -> futures.getLast().get(60, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(KafkaStorageException.class);
        isBroken.set(false);
        assertThatThrownBy(() -> apply(log, topic(2))).hasCauseInstanceOf(KafkaStorageException.class);
        // The last command is rejected at once, while earlier ones can still wait for their result.
        CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .handle((_, _) -> null)
                .get(60, TimeUnit.SECONDS);
        long acknowledged = last.version()
                + futures.stream()
                        .filter(future -> !future.isCompletedExceptionally())
                        .count();
        log.close();
        assertThat(group.start(0).latest().get(60, TimeUnit.SECONDS).version()).isGreaterThanOrEqualTo(acknowledged);
    }

    @Test
    void failsToStartWhenExistingFilesCannotBeFlushed() throws Exception {
        created().close();
        List<String> names = List.of("log_inprogress_", "raft-meta", "snapshot.", "current");
        for (String name : names) {
            assertThatThrownBy(() -> RatisMetadataLog.open(group.settings(0), file -> {
                        if (String.valueOf(file.getFileName()).startsWith(name)) {
                            throw new IOException("Input/output error");
                        }
                    }))
                    .as(name)
                    .hasMessage("Input/output error");
        }
    }

    @Test
    void truncatesATornWrite() throws Exception {
        RatisMetadataLog log = created();
        ClusterImage last = apply(log, topic(0)).image();
        log.close();
        TestQuorum.tearLastWrite(group.metaDirectory(0));
        assertThat(group.start(0).latest().get(60, TimeUnit.SECONDS)).isEqualTo(last);
    }

    @Test
    void rejectsADamagedSnapshot() throws Exception {
        RatisMetadataLog log = created();
        log.close();
        Path snapshot = newestSnapshot();
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length - 1] ^= 1;
        Files.write(snapshot, bytes);
        assertThatThrownBy(() -> group.start(0)).hasStackTraceContaining(snapshot.toString());
    }

    private Path newestSnapshot() throws IOException {
        try (Stream<Path> files = Files.walk(group.metaDirectory(0))) {
            return files.filter(file -> file.toString().matches(".*/snapshot\\.\\d+_\\d+"))
                    .max(Comparator.comparingInt(
                            file -> Integer.parseInt(file.toString().replaceAll(".*_", ""))))
                    .orElseThrow();
        }
    }
}
