package io.millrace.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.client.Pieces;
import io.millrace.metadata.access.UserGroups;
import io.millrace.migration.backup.BackupRun;
import io.millrace.migration.backup.RestoreRun;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.live.MigrationRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies users, ACLs, quotas, group offsets and transactions, with backups and migrations. */
@Timeout(180)
@Tag("system")
class ClusterTransferTest {
    private static final TopicSelection ALL = new TopicSelection(List.of(), List.of());

    private static String text(TransferReport report) {
        return report.lines() + " " + report.fields().get("warnings");
    }

    private static String succeeded(TransferReport report) {
        assertThat(report.hasFailed()).as(text(report)).isFalse();
        return text(report);
    }

    private static String backup(MigrationBroker source, Path directory, TopicSelection topics) {
        return succeeded(new BackupRun(directory.toString(), new SilentListener())
                .save(
                        source.logs(),
                        _ -> {
                            throw new UnsupportedVersionException("no cut");
                        },
                        topics,
                        true,
                        false,
                        false));
    }

    private static String restore(MigrationBroker target, Path directory) {
        return restore(target, directory, ALL, Map.of());
    }

    private static String restore(
            MigrationBroker target, Path directory, TopicSelection topics, Map<String, String> topicConfig) {
        var settings = new CopySettings(Optional.empty(), Map.of(), true, true);
        return succeeded(new RestoreRun(directory, new SilentListener())
                .restore(target.logs(), topics, topicConfig, settings, false, false));
    }

    private static ClusterPolicies policies(MigrationBroker cluster) {
        var warnings = new TransferWarnings(new SilentListener());
        return new PolicyReader(cluster.logs().admin(), "cluster", true, warnings).read(ClusterPolicies.NONE);
    }

    private static void setQuotas(MigrationBroker cluster, int count) throws Exception {
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1e9);
        List<ClientQuotaAlteration> quotas = IntStream.range(0, count)
                .mapToObj(index -> new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("client-id", "c" + index)), List.of(rate)))
                .toList();
        cluster.logs().admin().alterClientQuotas(quotas).all().get();
    }

    @Test
    void warnsOfUsersWhoLoseTheirAccessInTheTarget(@TempDir Path directory) throws Exception {
        try (var open = new MigrationBroker(directory.resolve("open"), Map.of());
                var guarded =
                        new MigrationBroker(directory.resolve("guarded"), Map.of("super.users", "User:ANONYMOUS"))) {
            var user = new UserScramCredentialUpsertion(
                    "app", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret");
            open.logs().admin().alterUserScramCredentials(List.of(user)).all().get();
            backup(open, directory, ALL);

            assertThat(restore(guarded, directory)).containsPattern("The target enforces ACLs.*: app");
            assertThat(restore(open, directory)).doesNotContain("enforces ACLs");
        }
    }

    @Test
    void restoresMembersOfGroupsAndKeepsInactiveGroupsInactive(@TempDir Path directory) throws Exception {
        try (var old = new MigrationBroker(directory.resolve("old"), Map.of());
                var fresh = new MigrationBroker(directory.resolve("fresh"), Map.of())) {
            var change = new UserGroupsReport.Change(
                    Map.of("CN=app", List.of("red")), Map.of(), List.of(), List.of("stale"));
            old.logs().admin().call(UserGroupsReport.ALTER, change);
            List<AclBinding> acls = readers("Group:red", "Group:stale");
            old.logs().admin().createAcls(acls).all().get();
            backup(old, directory, ALL);

            assertThat(restore(fresh, directory)).contains("until 'millrace acl activate GROUP': stale.");

            assertThat(policies(fresh).userGroups()).isEqualTo(UserGroups.of(change.add(), List.of("stale")));
            assertThat(policies(fresh).acls()).containsExactlyInAnyOrderElementsOf(acls);
        }
    }

    private static List<AclBinding> readers(String... principals) {
        return Stream.of(principals)
                .map(principal -> new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                        new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW)))
                .toList();
    }

    private static void awaitGroups(MigrationBroker cluster, UserGroups groups, List<AclBinding> acls) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            ClusterPolicies policies = policies(cluster);
            assertThat(policies.userGroups()).isEqualTo(groups);
            assertThat(policies.acls()).containsExactlyInAnyOrderElementsOf(acls);
        });
    }

    @Test
    void liveMigrationFollowsMembersAclsAndActivationsOfGroups(@TempDir Path directory) throws Exception {
        try (var old = new MigrationBroker(directory.resolve("old"), Map.of());
                var fresh = new MigrationBroker(directory.resolve("fresh"), Map.of())) {
            var admin = old.logs().admin();
            Map<String, List<String>> members = Map.of("ann", List.of("red"), "CN=app", List.of("red"));
            admin.call(
                    UserGroupsReport.ALTER,
                    new UserGroupsReport.Change(members, Map.of(), List.of(), List.of("stale")));
            admin.createAcls(readers("Group:red", "Group:stale")).all().get();
            var settings = new CopySettings(Optional.empty(), Map.of(), false, true);
            var run = new MigrationRun(
                    old.logs(), Optional.empty(), fresh.logs(), ALL, settings, false, new SilentListener());
            var following = CompletableFuture.supplyAsync(
                    run::follow, task -> Thread.ofPlatform().start(task));
            try {
                awaitGroups(fresh, UserGroups.of(members, List.of("stale")), readers("Group:red", "Group:stale"));

                admin.call(
                        UserGroupsReport.ALTER, UserGroupsReport.Change.ofUser("ann", List.of("blue"), List.of("red")));
                admin.call(
                        UserGroupsReport.ALTER,
                        new UserGroupsReport.Change(Map.of(), Map.of(), List.of("stale"), List.of()));
                admin.createAcls(readers("Group:blue")).all().get();
                admin.deleteAcls(List.of(readers("Group:red").getFirst().toFilter()))
                        .all()
                        .get();

                awaitGroups(
                        fresh,
                        UserGroups.of(Map.of("ann", List.of("blue"), "CN=app", List.of("red")), List.of()),
                        readers("Group:blue", "Group:stale"));
            } finally {
                run.stop();
            }
            succeeded(following.get());
        }
    }

    @Test
    void restoresMoreAclsThanFitIntoOneRequest(@TempDir Path directory) throws Exception {
        try (var old = new MigrationBroker(directory.resolve("old"), Map.of());
                var fresh = new MigrationBroker(directory.resolve("fresh"), Map.of())) {
            var entry = new AccessControlEntry(
                    "User:" + "u".repeat(9_000), "*", AclOperation.READ, AclPermissionType.ALLOW);
            List<AclBinding> acls = IntStream.range(0, 1_000)
                    .mapToObj(index -> new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "t" + index, PatternType.LITERAL), entry))
                    .toList();
            for (List<AclBinding> piece :
                    Pieces.of(acls, acl -> acl.entry().principal().length())) {
                old.logs().admin().createAcls(piece).all().get();
            }
            backup(old, directory, ALL);

            restore(fresh, directory);

            assertThat(policies(fresh).acls()).hasSize(acls.size());
        }
    }

    private static void commit(MigrationBroker cluster, String group, int partitions, int metadataLength)
            throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(
                        partition -> new TopicPartition("wide", partition),
                        _ -> new OffsetAndMetadata(0, "m".repeat(metadataLength))));
        cluster.logs().admin().alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(MigrationBroker cluster, String group)
            throws Exception {
        return cluster.logs()
                .admin()
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    @Test
    void migratesQuotasAndOffsetsInPiecesAndNamesRejectedOffsets(@TempDir Path directory) throws Exception {
        Map<String, String> lowLimits = Map.of("offset.metadata.max.bytes", "20000", "message.max.bytes", "300000");
        try (var old = new MigrationBroker(directory.resolve("old"), Map.of("offset.metadata.max.bytes", "30000"));
                var fresh = new MigrationBroker(directory.resolve("fresh"), lowLimits)) {
            old.create("wide", 16, Map.of());
            commit(old, "large", 16, 20_000);
            commit(old, "verbose", 1, 20_001);
            setQuotas(old, 1_001);

            TransferReport report = fresh.migrate(old, ALL, false);

            assertThat(report.hasFailed()).isTrue();
            assertThat(text(report))
                    .contains("The target rejects the offsets of group verbose", "Not ready to switch")
                    .doesNotContain("group large");

            assertThat(offsets(fresh, "large")).hasSize(16).isEqualTo(offsets(old, "large"));
            assertThat(offsets(fresh, "verbose")).isEmpty();
            assertThat(policies(fresh).quotas()).hasSize(1_001);
        }
    }

    @Test
    void saysThatABackupHasConnectorsAndThatARestoreBringsThemBack(@TempDir Path directory) throws Exception {
        try (var source = new MigrationBroker(directory.resolve("source"), Map.of());
                var target = new MigrationBroker(directory.resolve("target"), Map.of())) {
            source.create("__millrace_connect_configs", 1, Map.of());
            try (var producer = source.producer(Map.of())) {
                producer.send(new ProducerRecord<>("__millrace_connect_configs", "connector-db", "{}"))
                        .get();
            }
            var without = new TopicSelection(List.of(), List.of("__millrace_connect_*"));

            assertThat(backup(source, directory.resolve("without"), without)).doesNotContain("connectors");
            assertThat(backup(source, directory.resolve("with"), ALL)).contains("connectors, without the passwords");
            assertThat(restore(target, directory.resolve("with"))).contains("restored stopped", "connector resume");
        }
    }

    @Test
    void abortsTransactionsThatWereOpenDuringTheBackup(@TempDir Path directory) throws Exception {
        var payments = new TopicSelection(List.of("payments"), List.of());
        try (var source = new MigrationBroker(directory.resolve("source"), Map.of());
                var target = new MigrationBroker(directory.resolve("target"), Map.of())) {
            try (var producer = source.producer(Map.of("transactional.id", "open"))) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", "committed")).get();
                producer.commitTransaction();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", "open")).get();
                source.produce("payments", "plain");
                backup(source, directory, payments);
                producer.commitTransaction();
            }

            restore(target, directory, payments, Map.of("retention.ms", "-1"));

            assertThat(target.read("payments")).containsExactly("0:committed", "3:plain");
            assertThat(target.ownConfig("payments")).containsEntry("retention.ms", "-1");
        }
    }
}
