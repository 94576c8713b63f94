package io.millrace.compat.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Writes the archives that {@link Level12DataIT} opens. They must not be written again after the release of that level. */
final class Level12Data {
    static final Path ARCHIVES = Checkout.root().resolve("tests/compatibility/src/test/resources/released/level-12");

    /** The metadata and the table's files contain these places. They are relative to the working directory, so they are valid on every machine. */
    static final String STORE = "file:///proc/self/cwd/data/store";

    static final String TABLE = "/proc/self/cwd/data/table";

    static final Map<String, String> WITH_TLS = Map.of("listener.security.protocol.map", "PLAINTEXT:SASL_SSL");
    static final String ROTATE_KEY = "cluster rotate-key --json --client-config data/client.properties";

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private Level12Data() {}

    /** @param names "one", "pair" or "rotated" for that archive, or "all" */
    static void write(String names, Path scratch) throws IOException {
        Files.createDirectories(ARCHIVES);
        if (names.matches("one|all")) {
            writeStandalone(Files.createDirectory(scratch.resolve("one")));
        }
        if (names.matches("pair|all")) {
            writePair(Files.createDirectory(scratch.resolve("pair")));
        }
        if (names.matches("rotated|all")) {
            writeRotated(Files.createDirectory(scratch.resolve("rotated")));
        }
    }

    /** A killed broker with TLS and logins, after one rotation of the cluster key. */
    private static void writeRotated(Path folder) {
        try (var broker = StartedBroker.start("level-12-rotated", WITH_TLS)) {
            run(broker, ROTATE_KEY + " --yes");
            broker.kill();
            keep(broker, folder, "data");
        }
        pack(folder);
    }

    /** A killed broker with a table, a bucket and a backup. The table has the first 6 of the 9 orders. */
    private static void writeStandalone(Path folder) throws IOException {
        var settings = Map.of("remote.storage.url", STORE, "remote.storage.restore.point.interval.ms", "1000");
        try (var broker = StartedBroker.start("level-12-one", settings)) {
            create(broker, new NewTopic("orders", Optional.of(3), Optional.empty()));
            produce(broker, "orders", 1, 6);
            run(broker, "table create orders --once --location " + TABLE);
            addContents(broker);
            run(broker, "backup " + folder.resolve("backup"));
            run(broker, "topic create archive -p 1 -c remote.storage.enable=true -c retention.ms=-1");
            produce(broker, "archive", 1, 2);
            awaitRestorePoint(broker, folder.resolve(".."));
            Files.write(folder.resolve("contents.txt"), ClusterContents.read(new JavaClients(broker.bootstrap())));
            broker.kill();
            keep(broker, folder, "data");
        }
        pack(folder);
    }

    /** Restores the latest point into new brokers until it has the last records. Each gets a copy of the store, because it writes there too. */
    private static void awaitRestorePoint(StartedBroker broker, Path scratch) {
        await("a restore point with all records").atMost(PATIENCE).until(() -> {
            Path data = Files.createTempDirectory(scratch, "trial");
            var copy = ForkedCommand.of("cp", "-a", broker.home().resolve("data/store") + "", data + "");
            if (copy.run().exitCode() != 0) {
                return false; // the broker has replaced a file meanwhile
            }
            try (var target = StartedBroker.launchOn(data, "level-12-trial", Map.of("remote.storage.url", STORE))) {
                target.awaitReady();
                return command(target, "restore " + STORE).exitCode() == 0
                        && command(target, "consume archive --until-end")
                                        .lines()
                                        .size()
                                == 2;
            }
        });
    }

    /** A primary of three brokers, and its standby. One broker has stopped with a snapshot, and the others were killed with commands in their logs. */
    private static void writePair(Path folder) throws IOException {
        try (var primary = StartedCluster.start("level-12-primary", 3, Map.of());
                var standby = StartedBroker.start("level-12-standby", Map.of())) {
            StartedBroker first = primary.broker(0);
            create(first, new NewTopic("orders", Optional.of(3), Optional.empty()));
            produce(first, "orders", 1, 6);
            run(standby, "standby create --from " + first.bootstrap());
            addContents(first);
            List<String> contents = ClusterContents.read(primary.clients());
            await("the copy").atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                assertThat(recordsAndOffsets(ClusterContents.read(new JavaClients(standby.bootstrap()))))
                        .isEqualTo(recordsAndOffsets(contents));
                assertThat(users(standby)).contains("ann");
                assertThat(run(standby, "standby promote --dry-run --force --json"))
                        .contains("\"atRisk\":0");
            });
            Files.write(folder.resolve("contents.txt"), contents);
            standby.kill();
            primary.broker(2).stop();
            primary.killIfAlive();
            keep(standby, folder, "standby");
            for (int id = 0; id < primary.size(); id++) {
                keep(primary.broker(id), folder, "broker-" + id);
            }
        }
        pack(folder);
    }

    /** Adds what level 12 keeps in the typed state: pinned partitions, also of a deleted topic, and the user who directs dead letters. */
    private static void addContents(StartedBroker broker) throws IOException {
        create(broker, new NewTopic("drafts", Map.of(0, List.of(0))));
        create(broker, new NewTopic("pinned", Map.of(0, List.of(0))));
        create(broker, new NewTopic("jobs", Optional.of(1), Optional.empty()));
        produce(broker, "orders", 7, 9);
        produce(broker, "drafts", 1, 2);
        try (var admin = new JavaClients(broker.bootstrap()).admin()) {
            var committed = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(2));
            JavaClients.done(
                    admin.alterConsumerGroupOffsets("billing", committed).all());
            JavaClients.done(admin.deleteTopics(List.of("drafts")).all());
            var ann = new UserScramCredentialUpsertion(
                    "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), "ann-password");
            JavaClients.done(admin.alterUserScramCredentials(List.of(ann)).all());
        }
        run(broker, "queue create workers --topic jobs");
        Path schema = Files.writeString(
                broker.home().resolve("order.proto"), "syntax = \"proto3\"; message Order { int64 id = 1; }");
        run(broker, "schema register invoices-value " + schema);
    }

    static List<String> users(StartedBroker broker) {
        try (var admin = new JavaClients(broker.bootstrap()).admin()) {
            return JavaClients.done(admin.describeUserScramCredentials().users());
        }
    }

    static List<String> recordsAndOffsets(List<String> contents) {
        return contents.stream()
                .filter(line -> line.startsWith("record orders") || line.startsWith("committed"))
                .toList();
    }

    /** Spreads the records over the partitions. */
    static void produce(StartedBroker broker, String topic, int firstId, int lastId) {
        try (var producer = new JavaClients(broker.bootstrap()).producer()) {
            int partitions = producer.partitionsFor(topic).size();
            IntStream.rangeClosed(firstId, lastId)
                    .mapToObj(id ->
                            producer.send(new ProducerRecord<>(topic, id % partitions, null, "{\"id\":" + id + "}")))
                    .toList()
                    .forEach(sent -> assertThat(sent).succeedsWithin(PATIENCE));
        }
    }

    private static void create(StartedBroker broker, NewTopic topic) {
        try (var admin = new JavaClients(broker.bootstrap()).admin()) {
            JavaClients.done(admin.createTopics(List.of(topic.configs(Map.of("retention.ms", "-1"))))
                    .all());
        }
    }

    static String run(StartedBroker broker, String arguments) {
        return command(broker, arguments).assertSucceeded().out();
    }

    /** Runs in the broker's folder, on which {@link #STORE} and {@link #TABLE} depend. Spaces separate the arguments, except those in {@code more}. */
    static ForkedCommand.Result command(StartedBroker broker, String arguments, String... more) {
        List<String> command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString()));
        Stream.concat(Stream.of(arguments.split(" ", -1)), Stream.of(more)).forEach(command::add);
        command.addAll(List.of("--timeout", "60", "--bootstrap", broker.bootstrap()));
        return ForkedCommand.of(command)
                .directory(broker.home())
                .timeout(PATIENCE)
                .run();
    }

    private static void keep(StartedBroker broker, Path folder, String name) {
        ForkedCommand.of(
                        "cp",
                        "-a",
                        broker.home().resolve("data").toString(),
                        folder.resolve(name).toString())
                .run()
                .assertSucceeded();
    }

    private static void pack(Path folder) {
        Path archive = ARCHIVES.resolve(folder.getFileName() + ".tgz");
        ForkedCommand.of("tar", "-czf", archive.toString(), "--owner=0", "--group=0", "-C", folder.toString(), ".")
                .run()
                .assertSucceeded();
    }
}
