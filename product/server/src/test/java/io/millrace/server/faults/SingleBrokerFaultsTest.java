package io.millrace.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityRows.DiskRow;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.quorum.witness.StandaloneRecovery;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A single broker with one damaged file serves the right data, or says what is wrong and destroys nothing. */
@Tag("system")
@Timeout(600)
class SingleBrokerFaultsTest {
    @TempDir
    private static Path root;

    private static DiskState older;
    private static DiskState killed;
    private static DiskState stopped;

    @BeforeAll
    static void writeHistory() throws Exception {
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            ledger.writeFirstPart(1);
        }
        try (LocalMetadataLog log = LocalMetadataLog.open(meta())) { // enough commands for a snapshot
            IntStream.range(0, 1_000)
                    .mapToObj(_ -> log.submit(new AllocateProducerIds(0, 1)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        older = DiskState.of(root);
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            ledger.writeSecondPart(1);
            // One broker cannot miss records that are newer than its checkpoint.
            killed = DiskState.whenQuiet(root, Duration.ofSeconds(6));
        }
        stopped = DiskState.of(root);
    }

    private static Path meta() {
        return root.resolve("first/meta");
    }

    private static BrokerServer start() throws IOException {
        return BrokerServer.start(BrokerConfig.of(
                Ledger.SETTINGS,
                Map.of(),
                Map.of(
                        "listen",
                        "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
                        "data.dir",
                        root.resolve("first") + "," + root.resolve("second"))));
    }

    private static BrokerServer recover() throws IOException {
        assertThatThrownBy(() -> start().close()).hasMessageContaining("millrace cluster recover");
        StandaloneRecovery.run(meta(), true);
        return start();
    }

    @TestFactory
    Stream<DynamicTest> servesRightDataOrNamesTheProblem() {
        return DynamicTest.stream(
                DiskState.sample(stopped, killed, older, 15), DiskState.Case::name, SingleBrokerFaultsTest::check);
    }

    private static void check(DiskState.Case fault) throws Exception {
        fault.state().writeTo(root);
        boolean losesMetadata = fault.kind() == FileKind.COMMANDS || fault.kind() == FileKind.IMAGE;
        try (BrokerServer broker = losesMetadata ? recover() : startOrMend(fault);
                Ledger ledger = new Ledger(broker)) {
            if (losesMetadata) {
                ledger.adoptAll();
            }
            if (fault.kind() == FileKind.SEGMENT) {
                await().atMost(Ledger.TIMEOUT)
                        .untilAsserted(() -> assertThat(ledger.damage())
                                .isNotEmpty()
                                .allMatch(row -> fault.file().contains(row.topic() + '-' + row.partition())));
            } else if (ledger.report(ActivityQuery.Subject.DISKS, "", DiskRow.class).stream()
                    .allMatch(DiskRow::online)) {
                ledger.assertComplete();
            } else {
                assertThat(fault.kind()).as("cause of an offline log directory").isEqualTo(FileKind.LOG_DIR_ID);
                assertThat(DiskState.of(root).segments())
                        .containsAll(fault.state().segments());
            }
        }
    }

    /** Only files that the broker can create anew may prevent the start, and the message has to name them. */
    private static BrokerServer startOrMend(DiskState.Case fault) throws IOException {
        try {
            return start();
        } catch (IOException refused) {
            assertThat(fault.kind()).as(refused.toString()).isIn(FileKind.LOG_DIRS, FileKind.CLUSTER_KEY);
            assertThat(refused).hasMessageContaining(fault.file());
            Files.delete(root.resolve(fault.file()));
            return start();
        }
    }

    @Test
    void adoptsTopicsPartitionsAndOffsetsThatOlderOrMissingMetadataLacks() throws Exception {
        for (DiskState state : List.of(stopped.with("first/meta/", older), killed.without("first/meta/"))) {
            state.writeTo(root);
            recover().close();
            try (BrokerServer broker = start();
                    Ledger ledger = new Ledger(broker)) {
                assertThat(ledger.unknownLogs())
                        .extracting(UnknownLogRow::topic)
                        .containsOnly("early", "late");
                ledger.adoptAll();
                ledger.assertComplete();
                assertThat(ledger.unknownLogs()).isEmpty();
            }
        }
    }

    @Test
    void keepsUnknownLogsApartFromNewOnesOfTheSameName() throws Exception {
        stopped.with("first/meta/", older).writeTo(root);
        try (BrokerServer broker = recover();
                Ledger ledger = new Ledger(broker)) {
            ledger.writeSecondPart(1);
            ledger.write(Ledger.LATE, Ledger.RECORDS);
        }
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            String early = ledger.unknownLogs().getFirst().topicId();
            String late = ledger.unknownLogs().getLast().topicId();
            assertThatThrownBy(() -> ledger.adopt(late, "", 0)).isInstanceOf(TopicExistsException.class);
            ledger.adopt(late, "old", 3);
            ledger.discard(early);

            assertThat(ledger.unknownLogs()).isEmpty();
            ledger.assertRecords(new TopicPartition("old", 0), Ledger.RECORDS);
            ledger.assertRecords(Ledger.LATE, 2 * Ledger.RECORDS);
            ledger.assertRecords(Ledger.ADDED, Ledger.RECORDS);
        }
    }

    @Test
    void keepsATopicWhoseUndeletionIsLost() throws Exception {
        changeWhileStopped(id -> new KeepDeletedTopic(id, 0, Long.MAX_VALUE));
        StandaloneRecovery.run(meta(), true);
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            ledger.assertComplete();
        }
    }

    @Test
    void deletesTheLogsOfATopicWhoseDeletionItHasMissed() throws Exception {
        changeWhileStopped(DeleteTopic::new);
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            await().atMost(Ledger.TIMEOUT)
                    .untilAsserted(() -> assertThat(DiskState.of(root).files().keySet())
                            .noneMatch(file -> file.contains("late-0/")));
            assertThat(ledger.unknownLogs()).isEmpty();
        }
    }

    private static void changeWhileStopped(Function<Uuid, MetadataCommand> ofTopic) throws IOException {
        stopped.writeTo(root);
        try (LocalMetadataLog log = LocalMetadataLog.open(meta())) {
            log.submit(ofTopic.apply(log.image().topic("late").orElseThrow().id()))
                    .join();
        }
    }
}
