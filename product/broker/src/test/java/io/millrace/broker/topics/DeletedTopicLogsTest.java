package io.millrace.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.FreeDeletedReplicas;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The logs of a broker that learns of several deletions and restorations at once: by a snapshot, or at its start. */
@Timeout(120)
class DeletedTopicLogsTest {
    private static final Uuid A = new Uuid(1, 1);
    private static final Uuid B = new Uuid(2, 2);
    private static final Uuid C = new Uuid(9, 9);

    @TempDir
    private Path data;

    private LogStore logs;
    private Replicas replicas;
    private ClusterImage image = ClusterImage.EMPTY;
    private ClusterImage published = ClusterImage.EMPTY;
    private ClusterImage withoutTopics = ClusterImage.EMPTY;

    @BeforeEach
    void createTopics() throws IOException {
        apply(new CreateCluster(new Uuid(7, 7), FeatureLevel.LATEST));
        for (int id = 0; id < 2; id++) {
            apply(new RegisterBroker(new BrokerRegistration(id, Uuid.randomUuid(), 0, List.of(), null, false)));
        }
        withoutTopics = image;
        apply(new CreateTopic("a", A, List.of(List.of(0, 1)), Map.of()));
        apply(new CreateTopic("b", B, List.of(List.of(0, 1)), Map.of()));
        start();
        append("a");
        append("b");
        append("b");
    }

    @AfterEach
    void stop() {
        logs.close();
    }

    private void start() throws IOException {
        logs = LogDirectories.open(LogStoreConfig.of(data), PreviousLogDirs.NONE);
        replicas = new Replicas(0, logs, (_, _) -> TopicSettings.DEFAULTS);
        published = ClusterImage.EMPTY;
        publish();
    }

    private void apply(MetadataCommand command) {
        Applied applied = CommandProcessor.apply(image, command);
        assertThat(applied.result()).isEqualTo(new CommandResult.Done());
        image = applied.image();
    }

    private void publish() {
        replicas.changed(published, image, ImageDelta.between(published, image));
        published = image;
    }

    private void catchUp(boolean restarts) throws IOException {
        if (restarts) {
            stop();
            start();
            replicas.deleteStrays(image).join();
        } else {
            publish();
        }
    }

    private PartitionLog log(String topic) {
        return Objects.requireNonNull(replicas.partition(topic, 0)).anyLog().join();
    }

    private void append(String topic) {
        append(log(topic));
    }

    private static void append(PartitionLog log) {
        CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
        ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, null, new byte[1]))
                .buffer();
        log.append(LogAppend.of(batch, 0, LogAppend.Origin.CLIENT, outcome::complete));
        outcome.join();
    }

    private void delete(Uuid id) {
        apply(new KeepDeletedTopic(id, 0, Long.MAX_VALUE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void topicsExchangeTheirNames(boolean restarts) throws IOException {
        delete(A);
        delete(B);
        apply(new RestoreTopic(A, "between", new Uuid(3, 3)));
        delete(new Uuid(3, 3));
        apply(new RestoreTopic(new Uuid(3, 3), "b", new Uuid(4, 4)));
        apply(new RestoreTopic(B, "a", new Uuid(5, 5)));

        catchUp(restarts);

        assertThat(log("a").end().offset()).isEqualTo(2);
        assertThat(log("b").end().offset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newTopicOfTheSameNameDoesNotReplaceTheKeptLog(boolean restarts) throws IOException {
        delete(B);
        apply(new CreateTopic("b", new Uuid(3, 3), List.of(List.of(0)), Map.of()));
        catchUp(restarts);
        assertThat(log("b").end().offset()).isZero();

        apply(new RestoreTopic(B, "old", new Uuid(4, 4)));
        catchUp(restarts);

        assertThat(log("old").end().offset()).isEqualTo(2);
    }

    /** A snapshot of voters that have continued from an older copy lacks topics that nobody has deleted. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheLogOfATopicThatVanishesWithoutADeletion(boolean nameIsTaken) {
        image = withoutTopics;
        apply(new CreateTopic("a", A, List.of(List.of(0, 1)), Map.of()));
        apply(new DeleteTopic(A));
        if (nameIsTaken) {
            apply(new CreateTopic("b", new Uuid(3, 3), List.of(List.of(0)), Map.of()));
        }

        publish();

        if (nameIsTaken) {
            append("b");
            assertThat(log("b").end().offset()).isEqualTo(1);
        }
        TopicIdPartition unknown = UnknownTopicName.of(new TopicIdPartition(B, 0, "b"), "b");
        assertThat(logs.stored()).contains(unknown).hasSize(nameIsTaken ? 2 : 1);
        assertThat(endOffset(unknown)).isEqualTo(2);
    }

    @Test
    void keepsEachLogOfAPartitionThatVanishesTwice() {
        TopicIdPartition unknown = UnknownTopicName.of(new TopicIdPartition(C, 1, "c"), "");
        for (int round = 0; round < 2; round++) {
            showOnlyTopicC(2);
            append(Objects.requireNonNull(replicas.partition("c", 1)).anyLog().join());
            showOnlyTopicC(1);
        }

        assertThat(endOffset(unknown)).isEqualTo(1);
        await().until(() -> bytesOfSegments(data.resolve("returned")) > 0);
        showOnlyTopicC(2);
        assertThat(Objects.requireNonNull(replicas.partition("c", 1))
                        .anyLog()
                        .join()
                        .end()
                        .offset())
                .isZero();
    }

    private long endOffset(TopicIdPartition unknown) {
        return replicas.unknownLogs().open(unknown).orElseThrow().join().end().offset();
    }

    private void showOnlyTopicC(int partitions) {
        image = withoutTopics;
        apply(new CreateTopic("c", C, Collections.nCopies(partitions, List.of(0)), Map.of()));
        publish();
    }

    private static long bytesOfSegments(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletesTheFilesOfFreedAndExpiredTopics(boolean restarts) throws IOException {
        delete(A);
        delete(B);
        publish();
        assertThat(logs.stored()).containsExactlyInAnyOrder(KeptTopicName.of(A, 0), KeptTopicName.of(B, 0));

        apply(new FreeDeletedReplicas(0, A, List.of(0)));
        apply(new DeleteTopic(B));
        catchUp(restarts);

        assertThat(logs.stored()).isEmpty();
    }
}
