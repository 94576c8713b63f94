package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands against one broker, whose topic orders has the records 0 to 4, one second apart. */
@Timeout(180)
@Tag("system")
class OperatorCommandsTest {
    private static final long FIRST_MS = System.currentTimeMillis() - 10_000;
    private static final InProcessCommands OFFLINE = new InProcessCommands("");

    @TempDir
    static Path files;

    private static BrokerServer broker;
    private static InProcessCommands commands;
    private static String address;

    @BeforeAll
    static void start() throws IOException {
        broker = InProcessCommands.broker(files.resolve("data"), Map.of("group.initial.rebalance.delay.ms", "0"));
        commands = InProcessCommands.of(broker);
        address = InProcessCommands.address(broker);
        Path orders = Files.write(
                files.resolve("orders.json"),
                IntStream.range(0, 5)
                        .mapToObj(id ->
                                "{\"key\":\"k%d\",\"value\":{\"id\":%d},\"headers\":{\"h\":\"x\"},\"timestamp\":%d}"
                                        .formatted(id, id, FIRST_MS + 1_000L * id))
                        .toList());
        commands.run("topic create orders --partitions 1");
        commands.run("produce orders --format json", "--file", orders.toString());
        System.setProperty(
                Contexts.DIRECTORY_PROPERTY, files.resolve("contexts").toString());
    }

    @AfterAll
    static void stop() {
        System.clearProperty(Contexts.DIRECTORY_PROPERTY);
        broker.close();
    }

    @Test
    void consumesRecordsThatMatchAnExpressionWithATemplate() {
        assertThat(commands.run(
                        "consume orders -e --where value.id==3", "--format", "%t-%p@%o %k\\t%v %V %h %h{h} %%\\n"))
                .isEqualTo("orders-0@3 k3\t{\"id\":3} 8 h=x x %\n");
        assertThat(commands.run(ExitCode.FAILED, "consume orders -e --where value.idd==3"))
                .contains("no record has the field value.idd");
        assertThat(commands.run(ExitCode.USAGE, "consume orders --where value.id=3"))
                .contains("--where");
    }

    @Test
    void doesNotWaitUntilASingleBrokerIsSafeToStop() {
        assertThat(commands.run(ExitCode.FAILED, "cluster safe-to-stop 0 --wait --json"))
                .contains(
                        "\"safe\":false",
                        "\"reason\":\"last_copy\",\"temporary\":false",
                        "orders-0",
                        "\"reason\":\"quorum\"");
        assertThat(commands.run(ExitCode.NOT_FOUND, "cluster safe-to-stop 7 --wait"))
                .contains("Broker 7 does not exist");
    }

    @Test
    void showsMaintenanceUntilItEnds() {
        assertThat(commands.run(ExitCode.NOT_FOUND, "cluster maintenance 7")).contains("Broker 7 does not exist");
        assertThat(commands.run("cluster maintenance 0")).contains("in maintenance", "until another replica can");
        try {
            assertThat(commands.run("cluster status")).contains("Broker 0 is in maintenance since");
            assertThat(commands.run("cluster status --json")).contains("\"maintenance\":[0]");
            assertThat(commands.run("doctor")).contains("cluster maintenance 0 --end");
        } finally {
            commands.run("cluster maintenance 0 --end");
        }
        assertThat(commands.run("cluster status")).doesNotContain("maintenance");
        assertThat(commands.run("cluster changes")).contains("maintenance started", "maintenance ended");
    }

    @Test
    void consumesUpToAnOffsetOrATime() {
        assertThat(commands.run("consume orders --from 1 --to 2 --format %o")).isEqualTo("1\n2\n");
        assertThat(commands.run("consume orders --format %o --to " + Instant.ofEpochMilli(FIRST_MS + 2_000)))
                .isEqualTo("0\n1\n");
    }

    @Test
    void replaysEachRecordOnceInAGroup() {
        commands.run("topic create again --partitions 1");
        String replay = "replay orders --into again --group replay --from 3";

        assertThat(commands.run(replay + " --dry-run")).contains("sends 2 records");
        assertThat(commands.run(replay)).startsWith("Sent 2 records");
        assertThat(commands.run(replay)).startsWith("Sent 0 records");

        assertThat(commands.run("consume again -e --format %k,%v,%h").lines())
                .hasSize(2)
                .startsWith("k3,{\"id\":3},h=x,millrace.replayed.from=orders-0@3");
        assertThat(commands.run("replay again --into again")).startsWith("Sent 2 records");
    }

    @Test
    void replayRestartsTheRetriesOfSpringAndDropsNamedHeaders() throws IOException {
        commands.run("topic create mails mails-dlt mails-archive --partitions 1");
        Path letter = Files.writeString(files.resolve("letter.txt"), "v");
        commands.run(
                "produce mails-dlt -H kafka_original-topic=mails -H retry_topic-attempts=4 -H retry_topic-backoff-timestamp=1"
                        + " -H retry_topic-original-timestamp=1 -H a=1 -H a=2 -H ab=3 -H x-1=4",
                "--file",
                letter.toString());

        commands.run("replay mails-dlt --into mails");
        assertThat(commands.run(
                        "replay mails-dlt --into mails-archive --drop-header a --drop-header x-* --drop-header y"))
                .containsOnlyOnce("removed no header")
                .contains("--drop-header y");

        assertThat(commands.run("consume mails -e --format %h"))
                .startsWith("kafka_original-topic=mails,a=1,a=2,ab=3,x-1=4,millrace.replayed.from");
        assertThat(commands.run("consume mails-archive -e --format %h"))
                .contains("retry_topic-attempts=4", "retry_topic-original-timestamp=1,ab=3,millrace.replayed.from");
        assertThat(commands.run(ExitCode.USAGE, "replay mails-dlt --into mails --drop-header *-id"))
                .contains("the start of names");
    }

    @Test
    void failedReplayCommitsNothing() {
        commands.run("topic create tiny --config max.message.bytes=20");
        String replay = "replay orders --into tiny --group failing --to 0";

        assertThat(commands.run(ExitCode.FAILED, replay)).contains("orders-0@0 was not sent");

        assertThat(commands.run(replay + " --dry-run")).contains("sends 1 record ");
        commands.run(ExitCode.NOT_FOUND, "replay orders --into misspelled");
    }

    @Test
    void resetsOffsetsFromAFile() throws IOException {
        commands.run("consume orders -e --group reset");
        Path file =
                Files.writeString(files.resolve("offsets.csv"), "\uFEFFTopic;Partition;Offset\r\n\"orders\";0;4\r\n");

        commands.run("group reset reset", "--from-file", file.toString());

        assertThat(commands.run("consume orders -e --group reset --format %o")).isEqualTo("4\n");
        Files.writeString(file, "orders,0,1,000");
        assertThat(commands.run(ExitCode.USAGE, "group reset reset", "--from-file", file.toString()))
                .contains("Line 1");
    }

    @Test
    void listsResetsAsChangesButNotCommitsOfConsumers() {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "group.id", "listed", "client.id", "millrace-group-reset"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1)));
        }
        commands.run("group reset listed --from 3 -X client.id=mine");

        eventually(() -> assertThat(commands.run("cluster changes").lines().filter(line -> line.contains("listed")))
                .isNotEmpty()
                .allMatch(line -> line.contains("offsets reset: orders-0 to 3")));
    }

    @Test
    void doctorFindsAShareGroupWithoutMembers() {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            eventually(() -> assertThat(
                            admin.alterShareGroupOffsets("queue", Map.of(new TopicPartition("orders", 0), 1L))
                                    .all())
                    .succeedsWithin(Duration.ofSeconds(60)));
        }

        eventually(() -> assertThat(commands.run(ExitCode.FAILED, "doctor --group queue --observe 1"))
                .contains("no members", "no consumer: orders-0", "--topic TOPIC"));
        eventually(() ->
                assertThat(commands.run("cluster changes")).containsPattern("queue +offsets reset: orders-0 to 1"));
    }

    @Test
    void removesOnlyTheNamedQuotasOfExactlyOneEntity() {
        commands.run("quota set --user ann --produce 1001 --consume 1002");
        commands.run("quota set --user ann --client-id batch --produce 1003");
        commands.run("quota set --user ann --default-client-id --produce 1004");

        commands.run(ExitCode.NOT_FOUND, "quota remove --user ann producer_byte_rate request_percentage");
        assertThat(commands.run("quota remove --user ann consumer_byte_rate"))
                .isEqualTo("Removed consumer_byte_rate of user ann.\n");
        commands.run("quota remove --user ann --default-client-id");
        assertThat(commands.run("quota list --json")).contains("1001", "1003").doesNotContain("1002", "1004");

        commands.run("quota remove --user ann");
        assertThat(commands.run("quota list --json")).contains("1003").doesNotContain("1001");
        commands.run(ExitCode.NOT_FOUND, "quota remove --user ann");
    }

    @Test
    void listsTopicsAndGroupsAsJson() {
        commands.run("consume orders -n 1 --group json");

        assertThat(commands.run("topic list --json").replace('"', '\''))
                .containsPattern(
                        "'topic':'orders','topicId':'[\\w-]{22}','partitions':1,'replicationFactor':1,'internal':false")
                .doesNotContain("__consumer_offsets");
        assertThat(commands.run("group list --json").replace('"', '\''))
                .containsPattern("'group':'json','type':'\\w+','protocol':'consumer','state':'\\w+'");
    }

    @Test
    void printsTheCommandThatAddsABroker() {
        assertThat(commands.run("cluster add --json"))
                .isEqualTo("{\"command\":\"millrace start --join " + address + "\"}\n");
    }

    @Test
    void usesAContextUnlessAnAddressIsGiven() throws IOException {
        OFFLINE.run("context set good -b " + address);
        OFFLINE.run("context set broken -X security.protocol=NONSENSE -X ssl.key.password=s3cret -b " + address);
        OFFLINE.run("context use broken");

        assertThat(OFFLINE.run(ExitCode.USAGE, "topic list")).contains("NONSENSE");
        assertThat(OFFLINE.run("topic list --timeout 60 --context good")).contains("orders");
        assertThat(commands.run("topic list")).contains("orders");
        assertThat(OFFLINE.run("context list")).containsPattern("broken +\\*").doesNotContain("s3cret");
        assertThat(Files.getPosixFilePermissions(Contexts.ofUser().file("broken")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        OFFLINE.run("context delete broken");
        assertThat(Contexts.ofUser().current()).isEmpty();
        OFFLINE.run(ExitCode.USAGE, "context use ../good");
    }

    @Test
    void completesCommandsOptionsAndPlainNames() {
        commands.run("consume orders -n 1 --group plain");
        commands.run("consume orders -n 1 --group pl;ain");

        assertThat(OFFLINE.run("__complete doc")).isEqualTo("doctor\n");
        assertThat(OFFLINE.run("__complete consume --whe")).isEqualTo("--where\n");
        assertThat(OFFLINE.run("__complete start --lis")).isEqualTo("--listen\n");
        assertThat(OFFLINE.run("__complete completion", "")).isEqualTo("bash\nfish\nzsh\n");
        eventually(() -> assertThat(OFFLINE.run("__complete topic describe -b " + address + " ord"))
                .isEqualTo("orders\n"));
        eventually(() -> assertThat(OFFLINE.run("__complete group lag --bootstrap=" + address + " pl"))
                .isEqualTo("plain\n"));
        assertThat(List.of("bash", "zsh", "fish"))
                .allMatch(shell -> OFFLINE.run("completion " + shell).contains("__complete"));
    }

    @Test
    void doctorFindsNoErrorInAHealthyBroker() {
        eventually(() -> assertThat(commands.run("doctor"))
                .containsPattern("ok +replicas")
                .containsPattern("ok +clocks")
                .doesNotContain("SKIPPED"));
        commands.run(ExitCode.NOT_FOUND, "doctor --broker 77");
        assertThat(commands.run(ExitCode.FAILED, "doctor --production"))
                .contains("PLAINTEXT of broker 0", "fewer than three replicas");
    }

    @Test
    void doctorFindsAWrongAdvertisedAddress() throws IOException {
        try (var other = InProcessCommands.broker(
                files.resolve("other"), Map.of("advertised.listeners", "PLAINTEXT://" + address))) {
            assertThat(InProcessCommands.of(other).run(ExitCode.FAILED, "doctor"))
                    .contains("advertises " + address + ", but another cluster answers", "advertised.listeners");
        }
    }

    @Test
    void doctorFindsADamagedLog() throws IOException {
        Path segment = Path.of("topics/orders-0/00000000000000000000.log");
        byte[] bytes = Files.readAllBytes(files.resolve("data").resolve(segment));
        bytes[70] ^= 1;
        Path damaged = files.resolve("damaged");
        Files.createDirectories(damaged.resolve("topics/orders-0"));
        Files.write(damaged.resolve(segment), bytes);

        assertThat(OFFLINE.run(ExitCode.FAILED, "doctor --data", damaged.toString()))
                .containsPattern("ERROR +logs .*0\\.log");
    }

    @Test
    void doctorExplainsWhyAConsumerIsStuck() throws Exception {
        commands.run("topic create payments --partitions 1");
        commands.run("consume orders --group stuck -n 2");
        String doctor = "doctor --group stuck --observe 1";
        eventually(() ->
                assertThat(commands.run(ExitCode.FAILED, doctor)).contains("no members", "no consumer: orders-0"));

        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                address,
                "client.id",
                "worker",
                "group.id",
                "stuck",
                "enable.auto.commit",
                false,
                "transactional.id",
                "open",
                "transaction.timeout.ms",
                600_000);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "p")).get();
            consumer.subscribe(List.of("orders", "payments"));
            eventually(() -> assertThat(consumer.poll(Duration.ofMillis(200))).isNotEmpty());

            assertThat(commands.run(ExitCode.FAILED, doctor))
                    .contains(
                            "worker at 127.0.0.1 has orders-0, but stays at offset 2 of 5",
                            "read_committed consumers of payments-0 at offset 0");
        }
    }

    /** Of 7 partitions, librdkafka gives ann the partition 5. */
    @Test
    void produceAndReplayPlaceKeysWithTheChosenPartitioner(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), "ann:gold\n");
        commands.run("topic create hashed --partitions 7");

        commands.run("produce hashed --key-separator : --partitioner crc32 --file " + file);
        commands.run("replay hashed --into hashed --partitioner crc32");

        assertThat(commands.run("consume hashed -e --format %p")).isEqualTo("5\n5\n");
    }
}
