package io.millrace.compat.released;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens data directories of released versions. Add a resource folder for every new version of a file format. */
class ReleasedDataIT {
    private static final String FIRST_VERSION = "/released/e77af67/";
    /** Feature level 6. With the same contents, ACLs, quotas and a user, and the journal of a killed broker. */
    private static final String LEVEL_6 = "/released/level-6/";

    /** Feature level 7. Three voters and an observer with the same contents, a deleted topic, pinned partitions and a broker in maintenance. */
    private static final String LEVEL_7 = "/released/level-7/";

    /** Feature level 8. The same contents, and a tiered topic. The folder "store" has its segments and restore points. */
    private static final String LEVEL_8 = "/released/level-8/";

    /** Feature level 9. The single broker of level 8 and the first cluster of three, after their upgrade and the deletion of a topic. The cluster has the result of a rebalance, and the queue "jobs". */
    private static final String LEVEL_9 = "/released/level-9/";

    /** Feature level 10. A single broker after a recovery, whose unknown topic "ledger" has missed an abort and a commit. */
    private static final String LEVEL_10 = "/released/level-10/";

    /**
     * Feature level 11. The cluster of level 9, killed while broker 2 was demoted. Some of the 90 records of the topic "journaled" are only in the journals.
     */
    private static final String LEVEL_11 = "/released/level-11/";

    /** The metadata has the URL of the store. This one is relative to the working directory, so it is valid on every machine. */
    private static final String LEVEL_8_STORE = "file:///proc/self/cwd/data/store";

    /** The metrics of the first version. They must keep their names because monitoring systems read them. */
    private static final List<String> METRICS = List.of(
            "millrace_connections",
            "millrace_corrupt_batches_total",
            "millrace_hung_transactions_total",
            "millrace_log_directories_offline",
            "millrace_log_directory_full",
            "millrace_log_directory_online",
            "millrace_log_directory_usable_bytes",
            "millrace_log_directory_volume_bytes",
            "millrace_log_size_bytes",
            "millrace_network_received_bytes_total",
            "millrace_network_sent_bytes_total",
            "millrace_partitions",
            "millrace_partitions_offline",
            "millrace_topics");

    @TempDir
    Path archives;

    @BeforeEach
    void requireMillrace() {
        assumeFalse(BrokerUnderTest.isApacheKafka(), "Apache Kafka cannot read Millrace's data directories");
    }

    @Test
    void standaloneBrokerKeepsContentsAndMetrics() throws IOException, InterruptedException {
        int metricsPort = FreePort.next();
        var settings = Map.of("metrics.listen", Integer.toString(metricsPort));
        try (var broker =
                StartedBroker.launchOn(unpacked(FIRST_VERSION, "one").resolve("one"), "released-one", settings)) {
            broker.awaitReady();
            assertThat(ClusterContents.read(new JavaClients(broker.bootstrap())))
                    .isEqualTo(expected());
            assertThat(metrics(metricsPort)).contains(METRICS);
        }
    }

    @Test
    void standaloneBrokerKeepsAclsQuotasAndJournal() throws IOException {
        Path directory = unpacked(LEVEL_6, "one").resolve("one");
        try (var broker = StartedBroker.launchOn(directory, "released-level-6", Map.of())) {
            broker.awaitReady();
            var clients = new JavaClients(broker.bootstrap());
            assertThat(ClusterContents.read(clients)).isEqualTo(expected());
            try (var admin = clients.admin()) {
                assertThat(done(admin.describeAcls(AclBindingFilter.ANY).values()))
                        .containsExactlyInAnyOrder(
                                readableByAnn(ResourceType.TOPIC, "orders", PatternType.PREFIXED),
                                readableByAnn(ResourceType.GROUP, "billing", PatternType.LITERAL));
                assertThat(done(admin.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()))
                        .containsOnly(
                                quota(ClientQuotaEntity.USER, "ann", "producer_byte_rate", 10 << 20),
                                quota(ClientQuotaEntity.CLIENT_ID, null, "consumer_byte_rate", 20 << 20));
                assertThat(done(admin.describeUserScramCredentials().users())).containsExactly("ann");
            }
        }
    }

    /** That version had no ACLs. Its user ann has written the record "old". */
    @Test
    void usersKeepTheirPasswordsAndFullAccess() throws Exception {
        var settings = Map.of("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT");
        Map<String, Object> login = Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=\"ann\" password=\"ann-password\";");
        try (var broker =
                StartedBroker.launchOn(unpacked(FIRST_VERSION, "users").resolve("users"), "released-users", settings)) {
            broker.awaitReady();
            var clients = new JavaClients(broker.bootstrap());
            try (var producer = clients.producer(login);
                    var consumer = clients.consumer(login)) {
                producer.send(new ProducerRecord<>("orders", "new")).get();
                consumer.assign(List.of(new TopicPartition("orders", 0)));
                consumer.seekToBeginning(consumer.assignment());

                assertThat(JavaClients.poll(consumer, 2))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("old", "new");
            }
        }
    }

    private static AclBinding readableByAnn(ResourceType type, String name, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static Map.Entry<ClientQuotaEntity, Map<String, Double>> quota(
            String type, @Nullable String name, String key, double value) {
        Map<String, String> entity = new HashMap<>();
        entity.put(type, name);
        return Map.entry(new ClientQuotaEntity(entity), Map.of(key, value));
    }

    @Test
    void clusterOfTheFirstVersionKeepsContents() throws IOException {
        clusterOfThreeKeepsContents(FIRST_VERSION);
    }

    /** The brokers have new ports, so the stored addresses of the other brokers are outdated. */
    @ParameterizedTest
    @ValueSource(strings = {LEVEL_9, LEVEL_11})
    void clusterOfThreeKeepsContents(String version) throws IOException {
        Path directories = unpacked(version, "three");
        try (var first = StartedBroker.launchOn(directories.resolve("a"), "released-a", Map.of())) {
            var join = Map.of("--join", first.bootstrap());
            try (var second = StartedBroker.launchOn(directories.resolve("b"), "released-b", join);
                    var third = StartedBroker.launchOn(directories.resolve("c"), "released-c", join)) {
                List.of(first, second, third).forEach(StartedBroker::awaitReady);
                assertThat(ClusterContents.read(new JavaClients(first.bootstrap())))
                        .filteredOn(line -> !line.contains("jobs") && !line.contains("journaled"))
                        .isEqualTo(expected());
                if (version.equals(LEVEL_9)) {
                    ReleasedQueue.assertState(first);
                } else if (version.equals(LEVEL_11)) {
                    assertThat(new JavaClients(first.bootstrap()).readAll("journaled", 30))
                            .hasSize(90);
                    Awaitility.await("the end of the demotion")
                            .atMost(Duration.ofMinutes(2))
                            .until(() -> (first.log() + second.log() + third.log())
                                    .contains("Ending the demotion of broker 2"));
                }
            }
        }
    }

    /** The prefix "pay." has limits, and a topic with two partitions. */
    @Test
    void limitsOfATeamStillHold() throws IOException {
        Path directory = unpacked(LEVEL_11, "teams").resolve("teams");
        try (var broker = StartedBroker.launchOn(directory, "level-11-teams", Map.of())) {
            broker.awaitReady();
            assertThat(millrace(broker, "consume", "pay.orders", "--until-end").lines())
                    .containsExactly("first");
            assertThat(millrace(broker, "quota", "list")).contains("stored.bytes", "groups", "max.retention.ms");
            assertThat(broker.millrace("topic", "create", "pay.more", "-p", "2")
                            .assertFailed()
                            .err())
                    .contains("partitions=3");
        }
    }

    /** The standby has followed a primary that is gone, with the topic "orders", the group "billing" and the user "ann". */
    @Test
    void standbyOfALostPrimaryIsPromoted() throws IOException {
        Path directory = unpacked(LEVEL_11, "standby").resolve("standby");
        try (var broker = StartedBroker.launchOn(directory, "level-11-standby", Map.of())) {
            broker.awaitReady();
            var _ = millrace(broker, "standby", "promote", "--force");
            assertThat(millrace(broker, "consume", "orders", "--group", "billing", "--until-end")
                            .lines())
                    .containsExactly("second", "third");
            assertThat(millrace(broker, "user", "list")).contains("ann");
        }
    }

    /** Three voters and the listener d, with 20 records in "orders", and in "assigned" on the brokers 3 and 0. */
    @Test
    void clusterWithListenerMigratesAlthoughItsBrokersAreKilled() throws IOException {
        Path directories = unpacked(LEVEL_6, "four");
        try (var first = StartedBroker.launchOn(directories.resolve("a"), "level-6-a", Map.of())) {
            var join = Map.of("--join", first.bootstrap());
            killAt(first, "Copied the metadata");
            try (var listener = StartedBroker.launchOn(directories.resolve("d"), "level-6-d", join)) {
                killAt(listener, "Waiting for");
                listener.launch();
                try (var second = StartedBroker.launchOn(directories.resolve("b"), "level-6-b", join)) {
                    first.set("--join", second.bootstrap()); // it has the longer log, and needs the new address
                    first.launch();
                    List<StartedBroker> present = List.of(first, second, listener);
                    Awaitility.await("the migration")
                            .atMost(JavaClients.LIMIT)
                            .until(() -> (first.log() + second.log() + listener.log()).contains("has migrated"));
                    present.forEach(StartedBroker::kill);
                    present.forEach(StartedBroker::launch);
                    present.forEach(StartedBroker::awaitReady);
                    try (var late = StartedBroker.launchOn(directories.resolve("c"), "level-6-c", join)) {
                        late.awaitReady();
                        assertMigrated(late);
                    }
                }
            }
        }
    }

    private static void killAt(StartedBroker broker, String line) {
        Awaitility.await(line)
                .atMost(JavaClients.LIMIT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> broker.log().contains(line));
        broker.kill();
    }

    private static void assertMigrated(StartedBroker broker) {
        var clients = new JavaClients(broker.bootstrap());
        assertThat(clients.readAll("orders", 4)).hasSize(20);
        assertThat(clients.readAll("assigned", 2)).hasSize(20);
        try (var admin = clients.admin()) {
            var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            assertThat(done(admin.describeConfigs(List.of(orders)).all()).values())
                    .extracting(config -> config.get("min.insync.replicas").value())
                    .containsExactly("2");
            assertThat(done(admin.describeMetadataQuorum().quorumInfo()).observers())
                    .hasSize(1);
        }
    }

    @Test
    void clusterWithObserverKeepsContentsAndDeletedTopic() throws IOException {
        Path directories = unpacked(LEVEL_7, "four");
        try (var first = StartedBroker.launchOn(directories.resolve("a"), "level-7-a", keepingDeleted(Map.of()))) {
            var join = keepingDeleted(Map.of("--join", first.bootstrap()));
            try (var second = StartedBroker.launchOn(directories.resolve("b"), "level-7-b", join);
                    var third = StartedBroker.launchOn(directories.resolve("c"), "level-7-c", join);
                    var observer = StartedBroker.launchOn(directories.resolve("d"), "level-7-d", join)) {
                List.of(first, second, third, observer).forEach(StartedBroker::awaitReady);
                assertThat(ClusterContents.read(new JavaClients(observer.bootstrap())))
                        .isEqualTo(expected());
                assertThat(millrace(observer, "cluster", "status")).contains("Broker 2 is in maintenance");
                assertThat(millrace(observer, "topic", "describe", "orders")).contains("Pinned partitions: 0-2");
                var _ = millrace(observer, "topic", "undelete", "drafts", "--retention-ms=-1");
                assertThat(millrace(observer, "consume", "drafts", "--until-end")
                                .lines())
                        .containsExactly("first", "second");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {LEVEL_8, LEVEL_9})
    void standaloneBrokerKeepsRemoteRecords(String version) throws IOException {
        Path directory = unpacked(version, "one").resolve("one");
        try (var broker = StartedBroker.launchOn(directory, "level-8", Map.of("remote.storage.url", LEVEL_8_STORE))) {
            broker.awaitReady();
            assertTieredTopic(broker);
            var _ = millrace(broker, "topic", "delete", "archive");
            assertThat(ClusterContents.read(new JavaClients(broker.bootstrap())))
                    .isEqualTo(expected());
        }
    }

    @Test
    void standaloneBrokerKeepsOutcomesOfTransactionsInAnUnknownTopic() throws IOException {
        Path directory = unpacked(LEVEL_10, "one").resolve("one");
        try (var broker = StartedBroker.launchOn(directory, "level-10", Map.of())) {
            broker.awaitReady();
            var _ = millrace(broker, "topic", "adopt", "ledger", "--as", "adopted");

            var clients = new JavaClients(broker.bootstrap());
            try (var consumer = clients.consumer(Map.of("isolation.level", "read_committed"))) {
                consumer.assign(List.of(new TopicPartition("adopted", 0)));
                consumer.seekToBeginning(consumer.assignment());

                assertThat(JavaClients.poll(consumer, 1))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("committed");
            }
            assertThat(broker.log()).doesNotContain("is damaged");
        }
    }

    @Test
    void groupInTheSuperUsersOfAFileWaitsForItsActivationAfterTheUpgrade() throws IOException {
        Path directory = unpacked(LEVEL_9, "one").resolve("one");
        var settings = Map.of("remote.storage.url", LEVEL_8_STORE, "super.users", "User:ANONYMOUS;Group:ops");
        try (var broker = StartedBroker.launchOn(directory, "level-9-super-group", settings)) {
            broker.awaitReady();
            assertThat(broker.log()).contains("'millrace acl activate': ops.");
            var _ = millrace(broker, "user", "groups", "olga", "--add", "ops");
            String[] check = "acl check --user olga --cluster --alter".split(" ", -1);
            assertThat(broker.millrace(check).out()).contains("Denied");

            assertThat(millrace(broker, "acl", "activate", "ops", "--execute")).contains("full access");

            assertThat(millrace(broker, check)).contains("members of Group:ops are super users");
        }
    }

    /** The archive has a data directory with a snapshot in format version 8, and a backup of it in version 3. */
    @ParameterizedTest
    @ValueSource(strings = {"data", "backup"})
    void groupsOfUsersAreKept(String source) throws IOException {
        Path kept = unpacked(LEVEL_10, "groups").resolve("groups");
        Path directory = source.equals("data") ? kept.resolve("data") : Files.createDirectory(kept.resolve("new"));
        try (var broker = StartedBroker.launchOn(directory, "level-10-groups-" + source, Map.of())) {
            broker.awaitReady();
            if (source.equals("backup")) {
                restore(broker, kept.resolve("backup").toString());
            }
            assertThat(millrace(broker, "user", "groups"))
                    .containsPattern("CN=app +red")
                    .containsPattern("ann +blue, ?red");
            assertThat(millrace(broker, "acl", "activate"))
                    .contains("Group:stale")
                    .doesNotContain("Group:red");
        }
    }

    @Test
    void restorePointIsRestored() throws IOException {
        Path directory = Files.createDirectory(archives.resolve("new"));
        Files.move(unpacked(LEVEL_8, "one").resolve("one/store"), directory.resolve("store"));
        try (var broker =
                StartedBroker.launchOn(directory, "level-8-restored", Map.of("remote.storage.url", LEVEL_8_STORE))) {
            broker.awaitReady();
            restore(broker, LEVEL_8_STORE, "--allow-incomplete"); // that version saved no untiered topics
            assertTieredTopic(broker);
        }
    }

    /**
     * The archive has a data directory with the registry's topic, and a backup and a restore point of it in format version 2. The records
     * need an Avro reference, a soft-deleted Protobuf schema and a JSON Schema. The highest id, 5, was permanently deleted.
     */
    @ParameterizedTest
    @ValueSource(strings = {"data", "backup", "store"})
    void schemasAreKept(String source) throws IOException {
        Path kept = unpacked(LEVEL_8, "schemas").resolve("schemas");
        Path directory = source.equals("data") ? kept.resolve("data") : Files.createDirectory(kept.resolve("new"));
        Files.move(kept.resolve("store"), directory.resolve("store"));
        var settings = Map.of("remote.storage.url", LEVEL_8_STORE);
        try (var broker = StartedBroker.launchOn(directory, "level-8-schemas-" + source, settings)) {
            broker.awaitReady();
            if (!source.equals("data")) {
                restore(
                        broker,
                        source.equals("store")
                                ? LEVEL_8_STORE
                                : kept.resolve("backup").toString());
            }
            assertThat(millrace(broker, "consume", "orders", "--until-end", "--decode")
                            .lines())
                    .containsExactly("{\"to\":{\"city\":\"Oslo\"}}", "{\"items\":3}", "{\"paid\":true}");
            Path schema = Files.writeString(archives.resolve("next.avsc"), "\"int\"");
            JsonNode next = new JsonMapper()
                    .readTree(millrace(broker, "schema", "register", "orders-value", schema.toString(), "--json"));
            assertThat(next.required("version").intValue()).isEqualTo(4);
            int skippedIds = next.required("id").intValue() - 6;
            if (source.equals("data")) {
                assertThat(skippedIds).isBetween(5_000, 9_999);
            } else {
                assertThat(skippedIds).isBetween(1_000, 3_999);
            }
        }
    }

    /** Runs in the broker's folder, which the URL of the store depends on. */
    private static void restore(StartedBroker broker, String source, String... options) {
        String program = Checkout.root().resolve("millrace").toString();
        List<String> command = new ArrayList<>(List.of(program, "restore", source, "--timeout", "60"));
        command.addAll(List.of("--bootstrap", broker.bootstrap(), "--allow-expired")); // the archives keep ageing
        command.addAll(List.of(options));
        broker.run(command.toArray(String[]::new)).assertSucceeded();
    }

    /** Only the last record is not in a remote segment. An aborted transaction follows the first. */
    private static void assertTieredTopic(StartedBroker broker) {
        var clients = new JavaClients(broker.bootstrap());
        assertThat(clients.readCommitted("archive", 1))
                .extracting(each -> each.offset() + " " + each.value())
                .containsExactly("0 committed", "4 remote", "5 tail");
        try (var admin = clients.admin()) {
            assertThat(done(admin.listConsumerGroupOffsets("auditors").partitionsToOffsetAndMetadata())
                            .values())
                    .extracting(OffsetAndMetadata::offset)
                    .containsExactly(4L);
        }
    }

    private static String millrace(StartedBroker broker, String... arguments) {
        return broker.millrace(arguments).assertSucceeded().out();
    }

    private static String metrics(int port) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .build();
        try (var client = HttpClient.newHttpClient()) {
            return client.send(request, BodyHandlers.ofString()).body();
        }
    }

    private Path unpacked(String version, String name) throws IOException {
        Path archive = archives.resolve(name + ".tgz");
        try (InputStream in = resource(version + name + ".tgz")) {
            Files.copy(in, archive);
        }
        ForkedCommand.of("tar", "-xzf", archive.toString(), "-C", archives.toString())
                .run()
                .assertSucceeded();
        return archives;
    }

    private static List<String> expected() throws IOException {
        try (InputStream in = resource(FIRST_VERSION + "contents.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    private static InputStream resource(String name) {
        return Objects.requireNonNull(ReleasedDataIT.class.getResourceAsStream(name), name);
    }

    /** The stored data has a topic that was deleted long ago. By default, the brokers would free it soon after their start. */
    static Map<String, String> keepingDeleted(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put(
                "deleted.topic.retention.ms",
                Long.toString(Duration.ofDays(36_500).toMillis()));
        return all;
    }
}
