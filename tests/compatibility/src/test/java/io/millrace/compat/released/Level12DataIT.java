package io.millrace.compat.released;

import static io.millrace.compat.released.Level12Data.command;
import static io.millrace.compat.released.Level12Data.recordsAndOffsets;
import static io.millrace.compat.released.Level12Data.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the data of feature level 12, as {@link ReleasedDataIT} does for the earlier levels. {@code -Dreleased.write=all} writes it first. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class Level12DataIT {
    private static final Map<String, String> WITH_STORE = Map.of("remote.storage.url", Level12Data.STORE);

    @TempDir
    Path unpacked;

    @BeforeAll
    static void writeIfAsked(@TempDir Path scratch) throws IOException {
        String names = System.getProperty("released.write");
        if (names != null) {
            Level12Data.write(names, scratch);
        }
    }

    @Test
    void tableIsReadAndContinuesWithoutRepeatingARow() throws IOException {
        List<String> expected = unpack("one");
        try (var broker = StartedBroker.launchOn(unpacked.resolve("data"), "level-12-table", WITH_STORE)) {
            broker.awaitReady();
            assertThat(contents(broker)).isEqualTo(expected);
            assertRows(broker, 6);

            // The directory is a copy, so the broker has to take the table over.
            run(broker, "table delete orders --yes");
            run(broker, "table create orders --once --location " + Level12Data.TABLE);

            assertRows(broker, 9);
        }
    }

    private static void assertRows(StartedBroker broker, int count) {
        assertThat(command(broker, "sql --json", "SELECT id::INT AS id FROM iceberg.orders ORDER BY id")
                        .assertSucceeded()
                        .lines())
                .isEqualTo(IntStream.rangeClosed(1, count)
                        .mapToObj(id -> "{\"id\":" + id + "}")
                        .toList());
    }

    @Test
    void standaloneBrokerKeepsItsState() throws IOException {
        unpack("one");
        try (var broker = StartedBroker.launchOn(
                unpacked.resolve("data"), "level-12-state", ReleasedDataIT.keepingDeleted(WITH_STORE))) {
            broker.awaitReady();
            assertState(broker);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "store"})
    void isRestoredAndItsTableContinues(String source) throws IOException {
        List<String> expected = unpack("one");
        Path directory = Files.createDirectory(unpacked.resolve("new"));
        for (String name : List.of("store", "table")) {
            Files.move(unpacked.resolve("data").resolve(name), directory.resolve(name));
        }
        try (var broker = StartedBroker.launchOn(directory, "level-12-" + source, WITH_STORE)) {
            broker.awaitReady();

            run(
                    broker,
                    "restore --allow-expired "
                            + (source.equals("store") ? Level12Data.STORE : unpacked.resolve("backup")));

            assertThat(recordsAndOffsets(contents(broker))).isEqualTo(recordsAndOffsets(expected));
            assertThat(run(broker, "schema list")).contains("invoices-value");
            run(broker, "table create orders --once --location " + Level12Data.TABLE);
            assertRows(broker, 9);
        }
    }

    @Test
    void primaryOfThreeKeepsContentsAndState() throws IOException {
        List<String> expected = unpack("pair");
        try (var first = StartedBroker.launchOn(
                unpacked.resolve("broker-0"), "level-12-0", ReleasedDataIT.keepingDeleted(Map.of()))) {
            var join = ReleasedDataIT.keepingDeleted(Map.of("--join", first.bootstrap()));
            try (var second = StartedBroker.launchOn(unpacked.resolve("broker-1"), "level-12-1", join);
                    var third = StartedBroker.launchOn(unpacked.resolve("broker-2"), "level-12-2", join)) {
                List.of(first, second, third).forEach(StartedBroker::awaitReady);
                assertThat(contents(third)).isEqualTo(expected);
                assertState(third);
                for (String topic : List.of("pinned", "drafts")) { // a stand-alone broker pins nothing
                    assertThat(run(third, "topic describe " + topic)).contains("Pinned partitions: 0");
                }
            }
        }
    }

    @Test
    void standbyOfALostPrimaryIsPromoted() throws IOException {
        List<String> expected = unpack("pair");
        try (var broker = StartedBroker.launchOn(unpacked.resolve("standby"), "level-12-standby", Map.of())) {
            broker.awaitReady();

            run(broker, "standby promote --force --yes");

            assertThat(recordsAndOffsets(contents(broker))).isEqualTo(recordsAndOffsets(expected));
            assertThat(Level12Data.users(broker)).contains("ann");
            Level12Data.produce(broker, "orders", 10, 10);
        }
    }

    @Test
    void rotatedClusterKeyIsKeptAndRotatesAgain() {
        extract("rotated");
        try (var broker = StartedBroker.launchOn(unpacked.resolve("data"), "level-12-rotated", Level12Data.WITH_TLS)) {
            broker.awaitReady();

            assertThat(run(broker, Level12Data.ROTATE_KEY + " --yes")).contains("\"state\":\"DONE\",\"rotation\":2,");
        }
    }

    private static void assertState(StartedBroker broker) {
        assertThat(Level12Data.users(broker)).contains("ann");
        assertThat(run(broker, "schema list")).contains("invoices-value");
        run(broker, "topic undelete drafts --retention-ms=-1");
        assertThat(run(broker, "consume drafts --until-end").lines()).containsExactly("{\"id\":1}", "{\"id\":2}");
    }

    private static List<String> contents(StartedBroker broker) {
        return ClusterContents.read(new JavaClients(broker.bootstrap()));
    }

    /** Returns the contents that the cluster had. */
    private List<String> unpack(String name) throws IOException {
        extract(name);
        return Files.readAllLines(unpacked.resolve("contents.txt"));
    }

    private void extract(String name) {
        Path archive = Level12Data.ARCHIVES.resolve(name + ".tgz");
        ForkedCommand.of("tar", "-xzf", archive.toString(), "-C", unpacked.toString())
                .run()
                .assertSucceeded();
    }
}
