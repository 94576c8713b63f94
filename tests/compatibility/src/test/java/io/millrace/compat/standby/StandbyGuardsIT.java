package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** Mistakes and losses on the primary stop the copy, and leave the standby's records alone. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyGuardsIT {
    private static final List<String> RECORDS = List.of("a", "b", "c");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<String> QUEUES = List.of("queue-1", "queue-2");

    @Test
    void keepsWhatThePrimaryDeletesUntilItsTimeIsOver() {
        try (var primary = Region.single("guards-primary");
                var standby = Region.single("guards-standby")) {
            for (String topic : List.of("deleted", "recreated", "purged", "shortened", "own", "old")) {
                primary.write(topic, RECORDS);
            }
            primary.millrace("topic", "purge", "old", "-X", "client.id=millrace-standby")
                    .assertSucceeded();
            primary.write("old", List.of("d"));
            standby.write("own", List.of("mine"));
            assertThat(standby.createLink(primary).assertFailed().out()).contains("not copied:\n  own: ");
            standby.awaitStatus(
                    "own: This cluster has a topic of this name",
                    "and all that the stopped topics have got since they stopped");
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(
                            () -> assertThat(standby.status().path("topics").findValuesAsText("atRisk"))
                                    .containsOnly("0", "null"));

            primary.millrace("topic", "purge", "purged").assertSucceeded();
            primary.millrace("config", "set", "--topic", "shortened", "retention.ms=1", "max.message.bytes=5000")
                    .assertSucceeded();
            try (Admin admin = primary.clients().admin()) {
                done(admin.deleteTopics(List.of("deleted", "recreated")).all());
            }
            primary.write("recreated", List.of("new"));

            standby.awaitStatus(
                    "deleted: The primary has deleted it",
                    "recreated: The primary has deleted it. The primary has a new topic");
            for (String topic : List.of("deleted", "recreated", "purged", "shortened")) {
                assertThat(standby.read(topic)).as(topic).isEqualTo(RECORDS);
            }
            assertThat(standby.clients().readAll("old", 1))
                    .extracting(ConsumerRecord::offset)
                    .containsExactly(3L);
            assertThat(settings(standby, "shortened"))
                    .containsEntry("max.message.bytes", "5000")
                    .doesNotContainEntry("retention.ms", "1");
            standby.write("own", List.of("too"));
            standby.millrace("topic", "purge", "own").assertSucceeded();
            assertThat(standby.millrace("topic", "purge", "old").assertFailed().err())
                    .contains("standby");
            assertOnlyItsReplicasCanBeChanged(standby, "old");
            assertThat(standby.millrace("standby", "promote").assertFailed().err())
                    .contains("would lose records");
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(standby.status().findValuesAsText("heldBack"))
                            .contains(
                                    "The primary has retention.ms=1.",
                                    "The primary has deleted its first 3 offsets, by its retention or a purge.",
                                    "The primary has deleted it."));

            standby.follow(primary, "--keep", "0s");
            Awaitility.await().atMost(Region.LIMIT).ignoreExceptions().untilAsserted(() -> {
                assertThat(standby.read("recreated")).containsExactly("new");
                assertThat(standby.read("purged")).isEmpty();
                assertThat(settings(standby, "shortened")).containsEntry("retention.ms", "1");
            });
            assertThat(standby.status().path("topics").findValuesAsText("name")).doesNotContain("deleted");
        }
    }

    private static void assertOnlyItsReplicasCanBeChanged(Region standby, String copy) {
        assertThat(standby.millrace(
                                "config", "set", "--topic", copy, "retention.ms=1", "-X", "client.id=millrace-standby")
                        .assertFailed()
                        .err())
                .contains("Change it on the primary");
        standby.millrace("config", "set", "--topic", copy, "leader.replication.throttled.replicas=*")
                .assertSucceeded();
        try (Admin admin = standby.clients().admin()) {
            assertThat(admin.createPartitions(Map.of(copy, NewPartitions.increaseTo(2)))
                            .all())
                    .failsWithin(Region.LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("Change it on the primary");
        }
    }

    private static Map<String, String> settings(Region region, String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = region.clients().admin()) {
            return JavaClients.at(done(admin.describeConfigs(List.of(resource)).all()), resource).entries().stream()
                    .filter(entry -> entry.value() != null)
                    .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
        }
    }

    @Test
    void stopsAtAPrimaryThatHasLostRecordsOrIsAnotherCluster() throws IOException {
        int metricsPort = FreePort.next();
        try (var primary = Region.single("guards-primary");
                var standby =
                        Region.single("guards-standby", Map.of("metrics.listen", Integer.toString(metricsPort)))) {
            Path data = primary.cluster().broker(0).home().resolve("data");
            Path earlier = data.resolveSibling("earlier");
            primary.write("orders", List.of("a"));
            primary.write("other", List.of("a"));
            primary.cluster().broker(0).stop();
            ForkedCommand.of("cp", "-a", data.toString(), earlier.toString())
                    .run()
                    .assertSucceeded();
            primary.startAgain();
            primary.write("orders", List.of("b", "c"));
            standby.follow(primary);
            standby.awaitCut();
            assertThat(metrics(metricsPort))
                    .containsPattern("(?m)^millrace_standby_problems 0")
                    .containsPattern("(?m)^millrace_standby_lag_seconds \\d");

            // Only the logs are older. With older metadata, the whole link would stop.
            primary.kill();
            Files.move(earlier.resolve("meta"), data.resolveSibling("earlier-meta"));
            Files.move(data.resolve("meta"), earlier.resolve("meta"));
            Files.move(data, data.resolveSibling("later"));
            Files.move(earlier, data);
            primary.startAgain();
            standby.awaitStatus("orders: Partition 0: The primary ends at offset 1, before the copy's end 3");
            assertThat(metrics(metricsPort)).containsPattern("(?m)^millrace_standby_problems [1-9]");
            primary.write("orders", List.of("x", "y", "z"));
            primary.write("other", List.of("b"));
            standby.awaitStatus("orders: Partition 0: The primary has another record at offset 2");
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(standby.read("other")).containsExactly("a", "b"));

            primary.kill();
            Files.move(data, earlier);
            primary.startAgain();
            standby.awaitStatus("is now the cluster", "Nothing is copied or deleted");
            standby.millrace("standby", "promote", "--force").assertSucceeded();
            standby.write("orders", List.of("d"));
            assertThat(standby.read("orders")).containsExactly("a", "b", "c", "d");
        }
    }

    private static String metrics(int port) throws IOException {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void copiesUsersPermissionsAndSchemas() throws IOException {
        try (var primary = Region.single("guards-primary");
                var standby = Region.single("guards-standby");
                Admin source = primary.clients().admin();
                Admin target = standby.clients().admin()) {
            Path schema = Files.writeString(primary.cluster().broker(0).home().resolve("order.avsc"), "\"string\"");
            primary.millrace("schema", "register", "orders-value", schema.toString())
                    .assertSucceeded();
            var acl = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                    new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
            done(source.createAcls(List.of(acl)).all());
            done(source.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), "word")))
                    .all());

            primary.millrace("topic", "create", "team.older", "-p", "3").assertSucceeded();
            primary.millrace("quota", "set", "--prefix", "team.", "partitions=1")
                    .assertSucceeded();

            standby.follow(primary);
            standby.awaitCut();

            assertThat(standby.millrace("quota", "list").out()).containsPattern("team. +partitions +1 +3");
            assertThat(done(target.describeAcls(acl.toFilter()).values())).containsExactly(acl);
            assertThat(done(target.describeUserScramCredentials().users())).containsExactly("ann");
            assertThat(standby.millrace("schema", "list").assertSucceeded().out())
                    .contains("orders-value");
            standby.millrace("schema", "register", "orders-value", schema.toString())
                    .assertSucceeded();
            assertThat(standby.millrace("schema", "register", "new-value", schema.toString())
                            .assertFailed()
                            .err())
                    .contains("is a standby");
            assertThat(standby.millrace("schema", "delete", "orders-value", "--yes")
                            .assertFailed()
                            .err())
                    .contains("copies the schemas from its primary");
            assertThat(standby.millrace("schema", "compatibility", "orders-value", "--set", "NONE")
                            .assertFailed()
                            .err())
                    .contains("copies the schemas from its primary");
            assertThat(standby.millrace("schema", "list").assertSucceeded().out())
                    .contains("orders-value", "BACKWARD");
            primary.millrace("schema", "compatibility", "orders-value", "--set", "NONE")
                    .assertSucceeded();
            standby.awaitCut();
            primary.millrace("schema", "compatibility", "orders-value", "--set", "FULL")
                    .assertSucceeded();
            standby.awaitCut();
            assertThat(standby.millrace("schema", "compatibility", "orders-value")
                            .out())
                    .contains("FULL");
            assertThat(standby.millrace("export").assertSucceeded().out())
                    .doesNotContain(primary.cluster().bootstrap(), "millrace.standby");
        }
    }

    /** The second broker of the standby coordinates one of the two groups. */
    @Test
    void refusesChangesOfWhatItCopiesAndAcceptsItsOwn() {
        var fewShards =
                Map.of("offsets.topic.num.partitions", "2", "share.coordinator.state.topic.num.partitions", "2");
        try (var east = Region.single("copies-east", fewShards);
                var west = Region.single("copies-west", fewShards);
                Admin source = east.clients().admin();
                Admin target = west.clients().admin()) {
            west.cluster().addBroker("copies-west", fewShards);
            east.write("orders", List.of("a"));
            change(source, "ann", true).forEach(JavaClients::done);
            done(commit(source, "anne", 1));

            for (String queue : QUEUES) {
                done(source.alterShareGroupOffsets(queue, Map.of(ORDERS, 0L)).all());
            }
            east.millrace("user", "groups", "ann", "--add", "shop").assertSucceeded();
            west.follow(east, "--exclude-group", "own*");
            west.awaitCut();

            assertRefused(change(target, "ann", false));
            assertThat(west.millrace("group", "reset", "ann", "--from", "beginning")
                            .assertFailed()
                            .err())
                    .contains("is a standby");
            assertThat(west.millrace("user", "groups", "ann", "--remove", "shop")
                            .assertFailed()
                            .err())
                    .contains("--bootstrap " + east.cluster().bootstrap());
            for (String copied : List.of("ann", "anne")) {
                assertThat(committed(target, copied)).containsExactly(1L);
                assertCommitIsRefused(target, copied);
            }
            assertGroupsCannotBeRemoved(target);
            assertQueueCannotBeCreatedAgain(west);
            assertThat(west.millrace("group", "delete", "ann").assertFailed().err())
                    .contains("is a standby");
            assertThat(west.millrace("group", "delete", "ann", "--topic", "orders")
                            .assertFailed()
                            .err())
                    .contains("is a standby");
            change(target, "own", true).forEach(JavaClients::done);
            done(commit(target, "own", 0));
            change(target, "own", false).forEach(JavaClients::done);
            done(target.deleteConsumerGroupOffsets("own", Set.of(ORDERS)).all());
            done(target.alterShareGroupOffsets("own-queue", Map.of(ORDERS, 0L)).all());
            done(target.deleteShareGroups(List.of("own-queue")).all());
            done(source.deleteShareGroups(QUEUES).all());
            done(source.deleteConsumerGroups(List.of("ann", "anne")).all());

            change(source, "ann", false).forEach(JavaClients::done);
            change(source, "bob", true).forEach(JavaClients::done);
            Awaitility.await().atMost(Region.LIMIT).untilAsserted(() -> {
                assertThat(done(target.listGroups().all()))
                        .extracting(GroupListing::groupId)
                        .doesNotContain("ann", "anne")
                        .doesNotContainAnyElementsOf(QUEUES);
                assertThat(done(target.describeUserScramCredentials().users())).containsExactly("bob");
                assertThat(done(target.describeAcls(AclBindingFilter.ANY).values()))
                        .containsExactly(acl("bob"));
                assertThat(done(target.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()))
                        .containsOnlyKeys(entity("bob"));
            });

            west.millrace("standby", "promote").assertSucceeded();
            assertRefused(change(source, "bob", false));
            assertCommitIsRefused(source, "bob");
            change(target, "bob", false).forEach(JavaClients::done);
            done(commit(target, "bob", 0));
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(committed(source, "bob")).containsExactly(0L));
        }
    }

    /** The new primary would keep a group that is deleted after its last cut. */
    @Test
    void formerPrimaryOfSomeTopicsDeletesOnlyTheGroupsOfItsOtherTopics() {
        try (var east = Region.single("some-groups-east");
                var west = Region.single("some-groups-west");
                Admin source = east.clients().admin()) {
            var other = new TopicPartition("other", 0);
            east.write(ORDERS.topic(), List.of("a"));
            east.write(other.topic(), List.of("a"));
            done(commit(source, "ann", 1));
            done(source.alterShareGroupOffsets(QUEUES.getFirst(), Map.of(ORDERS, 0L))
                    .all());
            done(source.alterConsumerGroupOffsets("own", Map.of(other, new OffsetAndMetadata(1)))
                    .all());
            done(source.alterShareGroupOffsets("own-queue", Map.of(other, 0L)).all());
            west.follow(east, "--topic", ORDERS.topic());
            west.awaitCut();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            east.awaitStatus("read-only");

            assertGroupsCannotBeRemoved(source);
            done(source.deleteConsumerGroups(List.of("own")).all());
            done(source.deleteShareGroups(List.of("own-queue")).all());
            assertThat(done(source.listGroups().all()))
                    .extracting(GroupListing::groupId)
                    .containsExactlyInAnyOrder("ann", QUEUES.getFirst());
        }
    }

    private static void assertQueueCannotBeCreatedAgain(Region standby) {
        assertThat(standby.millrace("queue", "create", QUEUES.getFirst(), "--topic", "orders")
                        .assertFailed()
                        .err())
                .contains("is a standby");
    }

    private static void assertGroupsCannotBeRemoved(Admin admin) {
        String queue = QUEUES.getFirst();
        assertRefused(List.of(
                admin.alterShareGroupOffsets(queue, Map.of(ORDERS, 1L)).all(),
                admin.deleteShareGroupOffsets(queue, Set.of(ORDERS.topic())).all()));
        assertThat(List.of(
                        admin.deleteShareGroups(List.of(queue)).all(),
                        admin.deleteConsumerGroups(List.of("ann")).all(),
                        admin.deleteConsumerGroups(List.of("__millrace_standby"))
                                .all(),
                        admin.deleteConsumerGroupOffsets("ann", Set.of(ORDERS)).all()))
                .allSatisfy(change -> assertThat(change)
                        .failsWithin(Region.LIMIT)
                        .withThrowableThat()
                        .withCauseInstanceOf(PolicyViolationException.class));
    }

    /** The primary returns a whole batch although its log starts within it. One topic is in its first copy, and the other was copied before. */
    @Test
    void keepsTheOffsetsOfABatchThatThePrimaryHasPurgedInPart() {
        try (var east = Region.single("purge-east");
                var west = Region.single("purge-west")) {
            east.write("copied", List.of("0"));
            east.write("behind-gap", List.of("0"));
            west.follow(east);
            west.awaitCut();
            west.kill();
            east.write("behind-gap", List.of("1"));
            writeBatchAndPurge(east, "copied", 1);
            writeBatchAndPurge(east, "behind-gap", 2);
            writeBatchAndPurge(east, "first", 0);
            west.startAgain();
            west.awaitCut();

            assertThat(west.read("copied")).containsExactly("0", "1", "2", "3", "4");
            assertThat(west.read("behind-gap")).containsExactly("0", "2", "3", "4", "5");
            assertThat(west.read("first")).containsExactly("2", "3");
            for (String topic : List.of("copied", "behind-gap", "first")) {
                assertThat(west.clients().readAll(topic, 1))
                        .allMatch(each -> each.value().equals(Long.toString(each.offset())));
            }
            west.millrace("standby", "promote").assertSucceeded();
        }
    }

    @Test
    void stopsATopicIfAGapHidesWhichOfItsTransactionsWasAborted() {
        try (var east = Region.single("marker-east");
                var west = Region.single("marker-west");
                var aborting = east.clients().producer(Map.of("transactional.id", "aborting"));
                var other = east.clients().producer(Map.of("transactional.id", "other"));
                Admin admin = east.clients().admin()) {
            east.write("orders", List.of("first"));
            west.follow(east);
            for (var producer : List.of(other, aborting)) {
                producer.initTransactions();
                producer.beginTransaction();
                assertThat(producer.send(new ProducerRecord<>("orders", "open")))
                        .succeedsWithin(Region.LIMIT);
            }
            west.awaitCut();
            west.kill();
            aborting.abortTransaction();
            aborting.beginTransaction();
            assertThat(aborting.send(new ProducerRecord<>("orders", "next"))).succeedsWithin(Region.LIMIT);
            done(admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(4)))
                    .all());
            aborting.commitTransaction();
            west.startAgain();

            west.awaitStatus("the offsets 3 to 3", "the results of 2 transactions are unknown");
        }
    }

    /** Writes four records in one batch, with their offsets as values, and purges the log up to the third. */
    private static void writeBatchAndPurge(Region region, String topic, int first) {
        try (var producer = region.clients().producer(Map.of("linger.ms", 60_000));
                Admin admin = region.clients().admin()) {
            for (int offset = first; offset < first + 4; offset++) {
                var _ = producer.send(new ProducerRecord<>(topic, Integer.toString(offset)));
            }
            producer.flush();
            done(admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(first + 2)))
                    .all());
        }
    }

    private static AclBinding acl(String user) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static ClientQuotaEntity entity(String user) {
        return new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user));
    }

    /** Adds or removes an ACL, a password, a quota and a setting of a group. With the addition, that group also commits. */
    private static List<KafkaFuture<?>> change(Admin admin, String name, boolean adds) {
        if (adds && committed(admin, name).isEmpty()) {
            done(commit(admin, name, 1));
        }
        var mechanism = ScramMechanism.SCRAM_SHA_256;
        var setting = new AlterConfigOp(
                new ConfigEntry("share.auto.offset.reset", "earliest"),
                adds ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE);
        var quota = new ClientQuotaAlteration.Op("producer_byte_rate", adds ? Double.valueOf(1e6) : null);
        return List.of(
                adds
                        ? admin.createAcls(List.of(acl(name))).all()
                        : admin.deleteAcls(List.of(acl(name).toFilter())).all(),
                admin.alterUserScramCredentials(List.of(
                                adds
                                        ? new UserScramCredentialUpsertion(
                                                name, new ScramCredentialInfo(mechanism, 4_096), "word")
                                        : new UserScramCredentialDeletion(name, mechanism)))
                        .all(),
                admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity(name), List.of(quota))))
                        .all(),
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), List.of(setting)))
                        .all());
    }

    private static void assertRefused(List<KafkaFuture<?>> changes) {
        changes.forEach(change -> assertThat(change)
                .failsWithin(Region.LIMIT)
                .withThrowableThat()
                .withMessageContaining("is a standby")
                .withMessageContaining("--bootstrap"));
    }

    private static KafkaFuture<Void> commit(Admin admin, String group, long offset) {
        return admin.alterConsumerGroupOffsets(
                        group, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)))
                .all();
    }

    private static List<Long> committed(Admin admin, String group) {
        return done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()).values().stream()
                .map(OffsetAndMetadata::offset)
                .toList();
    }

    private static void assertCommitIsRefused(Admin admin, String group) {
        assertThat(commit(admin, group, 0))
                .failsWithin(Region.LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(PolicyViolationException.class);
    }

    @Test
    void shorterDefaultRetentionOfTheStandbyDeletesNoCopiedRecord() {
        var checksOften = Map.of("log.retention.check.interval.ms", "100");
        try (var primary = Region.single("defaults-primary");
                var standby = Region.single("defaults-standby", checksOften)) {
            writeOldRecord(primary, "orders");
            standby.follow(primary, "--exclude", "own");
            standby.awaitCut();

            standby.millrace("config", "set", "log.retention.ms=3600000").assertSucceeded();
            standby.millrace("topic", "create", "own", "-p", "1").assertSucceeded();
            writeOldRecord(standby, "own");
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .until(() -> standby.read("own").isEmpty());
            assertThat(standby.read("orders")).containsExactly("old");

            standby.millrace("standby", "promote").assertSucceeded();
            assertThat(ownSettings(standby, "orders"))
                    .contains("retention.ms=604800000")
                    .noneMatch(
                            setting -> setting.startsWith("cleanup.policy") || setting.startsWith("retention.bytes"));
            assertThat(standby.read("orders")).containsExactly("old");
        }
    }

    @Test
    void neitherADelayedCleanupPolicyNorTheDefaultOfOneBrokerDeletesCopiedRecords() {
        var checksOften = Map.of("log.retention.check.interval.ms", "100");
        var shorter = Map.of("log.retention.check.interval.ms", "100", "log.retention.hours", "1");
        try (var primary = Region.single("policies-primary");
                var standby = Region.single("policies-standby", checksOften)) {
            primary.cluster().addBroker("policies-primary", Map.of("log.retention.hours", "100"));
            standby.cluster().addBroker("policies-standby", shorter);
            writeOldRecord(primary, "orders");
            primary.millrace("topic", "create", "table", "-p", "1", "-c", "retention.ms=1h")
                    .assertSucceeded();
            standby.follow(primary);
            standby.awaitCut();

            primary.millrace("config", "set", "cleanup.policy=compact", "--topic", "table")
                    .assertSucceeded();
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .until(() -> ownSettings(standby, "table").contains("cleanup.policy="));
            standby.cluster().awaitMetadata();
            primary.cluster().awaitMetadata();
            writeOldRecord(primary, "table");
            standby.awaitCut();
            assertThat(standby.read("table")).containsExactly("old");
            assertThat(standby.millrace("standby", "promote", "--force")
                            .assertFailed()
                            .err())
                    .contains("no cleanup policy here", "table");
            standby.millrace("config", "set", "cleanup.policy=compact", "--topic", "table")
                    .assertSucceeded();
            standby.millrace("standby", "promote").assertSucceeded();

            assertThat(ownSettings(standby, "orders"))
                    .contains("retention.ms=604800000")
                    .noneMatch(setting -> setting.startsWith("cleanup.policy"));
            assertThat(ownSettings(standby, "table")).contains("cleanup.policy=compact");
            assertThat(standby.read("orders")).containsExactly("old");
            assertThat(standby.read("table")).containsExactly("old");
        }
    }

    private static List<String> ownSettings(Region region, String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = region.clients().admin()) {
            return JavaClients.at(done(admin.describeConfigs(List.of(resource)).all()), resource).entries().stream()
                    .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .map(entry -> entry.name() + '=' + entry.value())
                    .toList();
        }
    }

    private static void writeOldRecord(Region region, String topic) {
        long oldMs = System.currentTimeMillis() - Duration.ofHours(2).toMillis();
        try (var producer = region.clients().producer()) {
            assertThat(producer.send(new ProducerRecord<>(topic, 0, oldMs, "key", "old")))
                    .succeedsWithin(Region.LIMIT);
        }
    }
}
