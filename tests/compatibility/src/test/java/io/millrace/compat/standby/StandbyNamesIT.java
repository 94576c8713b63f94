package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A standby takes writes only under the names of topics and groups that its link leaves out. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyNamesIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void eachClusterKeepsTheOffsetsOfExcludedGroupsAndNoOtherGroupCommitsInTheStandby() {
        try (var east = Region.single("names-east");
                var west = Region.single("names-west");
                Admin inEast = east.clients().admin();
                Admin inWest = west.clients().admin()) {
            east.write("orders", List.of("a", "b", "c"));
            done(commit(inEast, "reports.daily", 1));
            assertThat(west.follow(east, "--exclude-group", "reports.*").err())
                    .contains("a promotion lacks their offsets: reports.daily.");
            west.awaitCut();

            assertRefused(commit(inWest, "unknown-on-the-primary", 3));
            done(commit(inWest, "reports.daily", 3));
            assertThat(west.millrace(
                                    "standby",
                                    "create",
                                    "--from",
                                    east.cluster().bootstrap(),
                                    "--exclude-group",
                                    "other")
                            .assertFailed()
                            .err())
                    .contains("would lose their offsets: reports.daily.");
            assertThat(west.follow(east).out()).contains("its own offsets for these groups: reports.*");

            west.millrace("standby", "promote").assertSucceeded();
            east.awaitCut();

            assertThat(List.of(offset(inEast, "reports.daily"), offset(inWest, "reports.daily")))
                    .containsExactly(1L, 3L);
            done(commit(inEast, "reports.daily", 2));
            assertRefused(commit(inEast, "billing", 2));
        }
    }

    @Test
    void createsOnlyTheTopicsThatTheLinkLeavesOut(@TempDir Path directory) {
        try (var primary = Region.single("names-primary");
                var standby = Region.single("names-standby")) {
            primary.write("orders", List.of("a"));
            primary.write("local.saved", List.of("b"));
            String backup = directory.resolve("backup").toString();
            primary.millrace("backup", backup).assertSucceeded();
            standby.follow(primary, "--exclude", "local.*");
            standby.awaitCut();

            assertThat(standby.millrace("topic", "create", "later")
                            .assertFailed()
                            .err())
                    .contains("create the topic later on " + primary.cluster().bootstrap(), "--exclude");
            standby.millrace("queue", "create", "trial", "--topic", "orders").assertFailed();
            standby.millrace("topic", "create", "local.events").assertSucceeded();
            standby.millrace("restore", backup, "--topic", "local.saved").assertSucceeded();
            assertThat(standby.read("local.saved")).containsExactly("b");
            assertThat(standby.millrace("restore", backup, "--topic", "orders")
                            .assertFailed()
                            .err())
                    .contains("orders is read-only in the target")
                    .doesNotContain("delete it");

            var dryRun = standby.createLink(primary, "--exclude", "other", "--dry-run")
                    .assertFailed();
            assertThat(dryRun.out()).contains("for all topics but other.");
            assertThat(dryRun.err()).contains("of its own under their names: local.saved.");
            var widened = standby.createLink(primary, "--exclude", "other").assertFailed();
            assertThat(widened.err()).contains("the link does not leave them out: local.events.");
            assertThat(widened.out()).contains("not copied:\n  local.saved: ");
            assertThat(standby.millrace("topic", "list").assertSucceeded().out())
                    .contains("local.events")
                    .doesNotContain("later", "dlq.trial");
        }
    }

    @Test
    void restoreContinuesAndVerifiesAPromotedCopyThatHasTheIdsOfProducers(@TempDir Path directory) {
        try (var primary = Region.single("verified-primary");
                var standby = Region.single("verified-standby");
                var plain = primary.clients().producer(Map.of("enable.idempotence", "false"))) {
            primary.write("orders", List.of("a"));
            assertThat(plain.send(new ProducerRecord<>("orders", "b"))).succeedsWithin(Region.LIMIT);
            standby.follow(primary);
            standby.awaitCut();
            standby.millrace("standby", "promote", "--force", "--detach").assertSucceeded();
            primary.write("orders", List.of("c"));
            String backup = directory.resolve("backup").toString();
            primary.millrace("backup", backup).assertSucceeded();

            assertThat(standby.millrace("restore", backup, "--verify")
                            .assertSucceeded()
                            .out())
                    .contains("3 are equal");
            assertThat(standby.read("orders")).containsExactly("a", "b", "c");
        }
    }

    @Test
    void refusedReadersLeaveNothingThatKeepsAGroupOfTheOtherTypeFromItsOffsets() {
        try (var primary = Region.single("types-primary");
                var standby = Region.single("types-standby");
                Admin source = primary.clients().admin();
                Admin target = standby.clients().admin()) {
            primary.write("orders", List.of("a", "b", "c"));
            standby.follow(primary);
            standby.awaitCut();
            for (var reader : Map.of("--share", "billing", "--group", "workers").entrySet()) {
                assertThat(standby.millrace(
                                        "consume",
                                        "orders",
                                        reader.getKey(),
                                        reader.getValue(),
                                        "--from",
                                        "beginning",
                                        "--count",
                                        "1")
                                .assertFailed()
                                .err())
                        .contains("standby", "--exclude-group");
            }

            done(commit(source, "billing", 2));
            done(source.alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all());
            standby.awaitCut();
            standby.millrace("standby", "promote").assertSucceeded();

            assertThat(offset(target, "billing")).isEqualTo(2);
            assertThat(startOffsets(target, "workers")).containsExactly(1L);
        }
    }

    @Test
    void queueGetsItsOffsetsAlthoughAConsumerGroupOfItsNameHasAMemberInTheStandby() {
        try (var primary = Region.single("member-primary");
                var standby = Region.single("member-standby");
                Admin source = primary.clients().admin();
                Admin target = standby.clients().admin();
                var member = standby.clients().consumer(Map.of("group.id", "workers", "enable.auto.commit", "false"))) {
            primary.write("orders", List.of("a", "b", "c"));
            standby.follow(primary);
            standby.awaitCut();
            member.subscribe(List.of("orders"));
            Awaitility.await().atMost(Region.LIMIT).pollInSameThread().until(() -> {
                member.poll(Duration.ofMillis(100));
                return !member.assignment().isEmpty();
            });

            done(source.alterShareGroupOffsets("workers", Map.of(ORDERS, 2L)).all());
            standby.awaitCut();
            primary.kill();
            standby.millrace("standby", "promote", "--force").assertSucceeded();

            assertThat(startOffsets(target, "workers")).containsExactly(2L);
        }
    }

    @Test
    void promotionFreesTheNameOfAGroupThatHasOnlyReadInTheStandby() {
        try (var primary = Region.single("unused-primary");
                var standby = Region.single("unused-standby");
                Admin target = standby.clients().admin()) {
            primary.write("orders", List.of("a"));
            standby.follow(primary);
            standby.awaitCut();
            standby.millrace("consume", "orders", "--group", "workers", "--from", "beginning", "--count", "1")
                    .assertFailed();
            assertThat(done(target.listGroups().all()))
                    .extracting(GroupListing::groupId)
                    .contains("workers");

            standby.millrace("standby", "promote").assertSucceeded();

            assertThat(standby.millrace(
                                    "consume", "orders", "--share", "workers", "--from", "beginning", "--count", "1")
                            .assertSucceeded()
                            .out())
                    .isEqualTo("a\n");
        }
    }

    @Test
    void queueOfALinkWithSomeTopicsHasOnlyThePrimarysSettings() {
        try (var primary = Region.single("mixed-primary");
                var standby = Region.single("mixed-standby")) {
            primary.write("orders", List.of("a"));
            standby.follow(primary, "--topic", "orders");
            standby.awaitCut();
            standby.millrace("queue", "create", "workers", "--topic", "orders").assertFailed();
            standby.millrace("consume", "orders", "--share", "workers").assertFailed();
            assertThat(standby.millrace("topic", "list").out()).doesNotContain("dlq.workers");
            assertThat(settings(standby, "workers")).isEmpty();

            standby.millrace("config", "set", "--group", "workers", "share.delivery.order=key")
                    .assertSucceeded();
            primary.millrace("queue", "create", "workers", "--topic", "orders").assertSucceeded();

            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(
                            () -> assertThat(settings(standby, "workers")).isEqualTo(settings(primary, "workers")));
            assertThat(standby.millrace("config", "set", "--group", "workers", "share.delivery.order=key")
                            .assertFailed()
                            .err())
                    .contains("is a standby");
        }
    }

    @Test
    void memberOfAGroupWithoutOffsetsGoesOnAfterAPromotion() {
        try (var primary = Region.single("fresh-primary");
                var standby = Region.single("fresh-standby");
                var member = standby.clients()
                        .consumer(Map.of(
                                "group.id", "fresh", "enable.auto.commit", "false", "auto.offset.reset", "earliest"))) {
            primary.write("orders", List.of("a", "b"));
            standby.follow(primary);
            standby.awaitCut();
            member.subscribe(List.of("orders"));
            awaitValues(member, "a", "b");

            String id = member.groupMetadata().memberId();

            standby.millrace("standby", "promote").assertSucceeded();
            standby.write("orders", List.of("c"));

            awaitValues(member, "c");
            try (Admin admin = standby.clients().admin()) {
                assertThat(JavaClients.at(
                                        done(admin.describeConsumerGroups(List.of("fresh"))
                                                .all()),
                                        "fresh")
                                .members())
                        .extracting(MemberDescription::consumerId)
                        .containsExactly(id);
            }
        }
    }

    private static void awaitValues(Consumer<String, String> member, String... expected) {
        List<String> values = new ArrayList<>();
        Awaitility.await().atMost(Region.LIMIT).pollInSameThread().untilAsserted(() -> {
            member.poll(Duration.ofMillis(100)).forEach(next -> values.add(next.value()));
            assertThat(values).containsExactly(expected);
        });
    }

    @Test
    void linkThatExcludesTopicsCopiesTheSettingsOfAllGroupsButThoseThatReadOnlyThem() {
        try (var primary = Region.single("local-primary");
                var standby = Region.single("local-standby")) {
            standby.millrace("queue", "create", "local", "--topic", "local.jobs", "--attempts", "3")
                    .assertSucceeded();
            primary.millrace("queue", "create", "local", "--topic", "local.jobs", "--delay", "1h")
                    .assertSucceeded();
            primary.millrace("queue", "create", "shared", "--topic", "orders").assertSucceeded();
            primary.millrace("queue", "create", "unused", "--allow-loss").assertSucceeded();
            Map<String, String> own = settings(standby, "local");

            standby.follow(primary, "--exclude", "local.*,dlq.local");
            standby.awaitCut();

            for (String queue : List.of("shared", "unused")) {
                assertThat(settings(standby, queue)).isNotEmpty().isEqualTo(settings(primary, queue));
            }
            assertThat(settings(standby, "local")).isEqualTo(own);
            standby.millrace("queue", "create", "local", "--attempts", "5").assertSucceeded();
        }
    }

    @Test
    void copyThatIsUndeletedUnderAnotherNameBelongsToTheStandby() {
        try (var primary = Region.single("rescue-primary");
                var standby = Region.single("rescue-standby")) {
            primary.write("orders", List.of("a"));
            standby.follow(primary, "--keep", "0s");
            standby.awaitCut();

            standby.millrace("topic", "delete", "orders", "--yes").assertSucceeded();
            standby.millrace("topic", "undelete", "orders", "--as", "rescued").assertSucceeded();
            standby.write("rescued", List.of("b"));
            primary.write("later", List.of("c"));
            standby.awaitStatus("later");
            standby.awaitCut();
            standby.millrace("standby", "promote").assertSucceeded();

            assertThat(standby.read("rescued")).containsExactly("a", "b");
        }
    }

    @Test
    void eachClusterKeepsTheSettingsOfAnExcludedQueue() {
        try (var primary = Region.single("settings-primary");
                var standby = Region.single("settings-standby")) {
            primary.write("orders", List.of("a"));
            primary.millrace("queue", "create", "reports", "--topic", "orders", "--attempts", "7")
                    .assertSucceeded();
            standby.follow(primary, "--exclude", "dlq.reports", "--exclude-group", "reports");
            standby.awaitCut();

            standby.millrace("queue", "create", "reports", "--topic", "orders", "--attempts", "3")
                    .assertSucceeded();
            standby.millrace("standby", "promote").assertSucceeded();
            primary.awaitCut();

            assertThat(Stream.of(primary, standby)
                            .map(region -> region.millrace(
                                            "config", "get", "--group", "reports", "share.delivery.count.limit")
                                    .assertSucceeded()
                                    .out()))
                    .satisfiesExactly(
                            limit -> assertThat(limit).contains("7"),
                            limit -> assertThat(limit).contains("3"));
        }
    }

    @Test
    void newCopyAcknowledgesNoRecordOfAProducerThatIsWaitingForIt() {
        List<String> topics =
                IntStream.range(0, 30).mapToObj(number -> "t" + number).toList();
        try (var primary = Region.single("waiting-primary");
                var standby = Region.single("waiting-standby", Map.of("auto.create.topics.enable", "false"));
                Admin admin = primary.clients().admin();
                var producer = standby.clients()
                        .producer(Map.of(
                                "enable.idempotence", "false", "retry.backoff.max.ms", 10, "max.block.ms", 180_000))) {
            done(admin.createTopics(topics.stream()
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all());
            var sent = CompletableFuture.supplyAsync(() -> topics.stream()
                    .sorted()
                    .map(topic -> producer.send(new ProducerRecord<>(topic, "misdirected")))
                    .toList());

            standby.follow(primary);

            assertThat(sent.join()).allSatisfy(StandbyNamesIT::assertRefused);
            standby.awaitCut();
        }
    }

    private static KafkaFuture<Void> commit(Admin admin, String group, long offset) {
        return admin.alterConsumerGroupOffsets(group, Map.of(ORDERS, new OffsetAndMetadata(offset)))
                .all();
    }

    private static long offset(Admin admin, String group) {
        return JavaClients.at(done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()), ORDERS)
                .offset();
    }

    private static Map<String, String> settings(Region region, String group) {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        try (Admin admin = region.clients().admin()) {
            return JavaClients.at(done(admin.describeConfigs(List.of(resource)).all()), resource).entries().stream()
                    .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG)
                    .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
        }
    }

    private static List<Long> startOffsets(Admin admin, String queue) {
        return done(admin.listShareGroupOffsets(Map.of(queue, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(queue))
                .values()
                .stream()
                .map(SharePartitionOffsetInfo::startOffset)
                .toList();
    }

    private static void assertRefused(Future<?> change) {
        assertThat(change)
                .failsWithin(Region.LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(PolicyViolationException.class);
    }
}
