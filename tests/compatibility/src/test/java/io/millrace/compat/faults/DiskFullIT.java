package io.millrace.compat.faults;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A volume that becomes full under load, up to its reserve or completely. The broker resumes when there is space again. */
class DiskFullIT {
    private static final int PARTITIONS = 4;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void atReserveRejectsOnlyAppendsAndResumesWhenThereIsSpace() throws IOException {
        try (var volume = volume();
                var broker = start(Host.LOCAL, volume, 8 << 20)) {
            var clients = new JavaClients(broker.bootstrap());
            var filler = clients.createTopic("filler", 1);
            var kept = clients.createTopic("kept", PARTITIONS);
            var group = BrokerUnderTest.unique("readers");
            writeFiller(clients, filler);
            try (var writer = new RecordWriter(clients, kept, PARTITIONS, 120_000);
                    var admin = clients.admin()) {
                await("the volume to be full", () -> broker.log().contains("nearly full"));
                assertOtherRequestsSucceed(clients, kept, group);
                int acknowledgedWhenFull = awaitNoMoreAcknowledgements(writer);
                writer.pauseAfter(200);
                deleteAllRecords(admin, filler);
                await("appends to resume", () -> writer.acknowledged() > acknowledgedWhenFull + 50);
                assertThat(writer.failures()).as("failed sends").isZero();
                writer.finish();
                writer.assertNothingLost();
            }
            assertThat(volume.usableBytes())
                    .as("usable bytes, which include the reserve")
                    .isGreaterThan(6 << 20);
        }
    }

    @Test
    void acknowledgedRecordsSurviveCompletelyFullVolume() throws IOException {
        try (var volume = volume();
                var broker = start(Host.LOCAL, volume, 0)) {
            assertSurvivesFullVolume(volume, broker);
        }
    }

    /** The operating system reports the full volume in German. */
    @Test
    void recognizesFullVolumeInAnotherLocale() throws IOException {
        Prerequisite.command("localedef");
        try (var volume = volume()) {
            var locales = Files.createDirectories(volume.path().resolve("locales"));
            ForkedCommand.of(
                            "localedef",
                            "-i",
                            "de_DE",
                            "-f",
                            "UTF-8",
                            locales.resolve("de_DE.UTF-8").toString())
                    .run()
                    .assertSucceeded();
            var german = new Host(
                    Host.LOCAL.address(),
                    List.of("env", "LOCPATH=" + locales, "LANG=de_DE.UTF-8", "LC_ALL=de_DE.UTF-8"));
            try (var broker = start(german, volume, 0)) {
                assertSurvivesFullVolume(volume, broker);
            }
        }
    }

    private static void assertSurvivesFullVolume(MountedVolume volume, StartedBroker broker) throws IOException {
        var clients = new JavaClients(broker.bootstrap());
        var topic = clients.createTopic("kept", PARTITIONS);
        Path otherFile = volume.path().resolve("other");
        try (var writer = new RecordWriter(clients, topic, PARTITIONS, 120_000, 1_000)) {
            await("acknowledgements", () -> writer.acknowledged() > 200);
            fillVolume(otherFile);
            writer.pauseAfter(3_000); // more than fits into the space of a journal that is deleted now
            await("the volume to be full", () -> broker.log().contains("is full. Appends are rejected until"));
            int acknowledgedWhenFull = awaitNoMoreAcknowledgements(writer);
            Files.delete(otherFile);
            await("appends to resume", () -> writer.acknowledged() > acknowledgedWhenFull + 50);
            assertThat(writer.failures()).as("failed sends").isZero();
            broker.kill();
            broker.startAgain();
            int acknowledgedAtRestart = writer.acknowledged();
            writer.pauseAfter(200);
            await("appends to resume after a kill", () -> writer.acknowledged() > acknowledgedAtRestart + 100);
            writer.finish();
            writer.assertNothingLost();
        }
    }

    private static MountedVolume volume() {
        MountedVolume.prerequisite();
        return MountedVolume.inMemory(48);
    }

    private static StartedBroker start(Host host, MountedVolume volume, int reserveBytes) {
        return StartedBroker.start(
                host,
                "DiskFullIT",
                Map.of(
                        "log.dirs",
                        volume.path().resolve("data").toString(),
                        "log.dir.reserve.bytes",
                        Integer.toString(reserveBytes),
                        "log.segment.bytes",
                        "1048576",
                        "group.initial.rebalance.delay.ms",
                        "0"));
    }

    private static void writeFiller(JavaClients clients, String topic) {
        try (var writer = new RecordWriter(clients, topic, 1, 120_000, 4_001)) {
            await("filler", () -> writer.acknowledged() > 4_000);
        }
    }

    /** Checks that consumers can read and commit, and that topics can be created. */
    private static void assertOtherRequestsSucceed(JavaClients clients, String topic, String group) {
        try (var consumer = clients.consumer(new HashMap<>(Map.of(ConsumerConfig.GROUP_ID_CONFIG, group)))) {
            consumer.subscribe(List.of(topic));
            await(
                    "records to be read",
                    () -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
            consumer.commitSync();
        }
        clients.createTopic("while-full", 1);
    }

    /** Waits until no more records are acknowledged, and returns their number. */
    private static int awaitNoMoreAcknowledgements(RecordWriter writer) {
        int[] last = {-1};
        Awaitility.await("acknowledgements to stop")
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(1_500))
                .until(() -> {
                    int before = last[0];
                    last[0] = writer.acknowledged();
                    return before == last[0];
                });
        return last[0];
    }

    private static void deleteAllRecords(Admin admin, String topic) {
        done(admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1)))
                .all());
    }

    private static void fillVolume(Path file) throws IOException {
        byte[] block = new byte[64 << 10];
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left");
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(condition::getAsBoolean);
    }
}
