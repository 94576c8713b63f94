package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.SnapshotReader;
import io.millrace.migration.cluster.TransferWarnings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class BackupCommandsTest {
    private LocalCluster source;
    private LocalCluster target;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        source = new LocalCluster(data.resolve("source"), Map.of());
        target = new LocalCluster(data.resolve("target"), Map.of());
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    private static TransferWarnings silent() {
        return new TransferWarnings(new TransferListener() {
            @Override
            public void progress(String status) {}

            @Override
            public void warning(String warning) {}
        });
    }

    private static ClusterPolicies policies(LocalCluster cluster) {
        return new PolicyReader(cluster.logs().admin(), "cluster", true, silent()).read(ClusterPolicies.NONE);
    }

    @Test
    void restoresRecordsGroupsAndPoliciesFromADirectory(@TempDir Path directory) throws Exception {
        source.produce("orders", "deleted");
        source.run("topic purge orders");
        source.produce("orders", "a", "b");
        source.run("consume orders --group billing --count 1");
        source.run("consume orders --share workers --count 1");
        source.run("acl add --user ann --topic orders* --read");
        Admin admin = source.logs().admin();
        var allUsers = new ClientQuotaEntity(Collections.singletonMap("user", null));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        allUsers, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e9)))))
                .all()
                .get();
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
                .all()
                .get();
        source.run("config set log.cleaner.backoff.ms=1234");
        source.run("backup " + directory + " --topic ord*");

        assertThat(target.run("restore " + directory)).contains("Restored 2 records", "do not reveal passwords: ann");
        Path passwords = Files.writeString(directory.resolve("passwords"), "ann=secret");
        assertThat(target.run("restore " + directory + " --verify --json --passwords " + passwords))
                .contains("\"records\":0,", "\"verifiedRecords\":2,");

        assertThat(target.read("orders")).containsExactly("1:a", "2:b");
        assertThat(policies(target)).isEqualTo(policies(source));
        assertThat(target.run("consume orders --group billing --until-end")).isEqualTo("b\n");
        assertThat(target.run("consume orders --share workers --count 1")).isEqualTo("b\n");
    }

    private static void setQuotas(LocalCluster cluster, int count) throws Exception {
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1e9);
        List<ClientQuotaAlteration> quotas = IntStream.range(0, count)
                .mapToObj(index -> new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("client-id", "c" + index)), List.of(rate)))
                .toList();
        cluster.logs().admin().alterClientQuotas(quotas).all().get();
    }

    @Test
    void failsIfTheUserMayNotReadOrWriteAclsAndQuotas(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("super.users", "User:admin", "allow.everyone.if.no.acl.found", "true");
        try (var guarded = new LocalCluster(directory.resolve("guarded"), settings);
                var open = new LocalCluster(directory.resolve("open"), Map.of())) {
            guarded.produce("kept", "a");
            var cluster = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
            var others = new AccessControlEntry("User:ops", "*", AclOperation.ALTER, AclPermissionType.ALLOW);
            guarded.logs()
                    .admin()
                    .createAcls(List.of(new AclBinding(cluster, others)))
                    .all()
                    .get();
            open.run("acl add --user ann --topic orders --read");
            setQuotas(open, 12);
            open.run("backup " + directory.resolve("acls"));

            assertThat(guarded.run(ExitCode.FAILED, "restore " + directory.resolve("acls")))
                    .containsPattern("The target rejects \\d of the ACLs .*User:ann")
                    .containsPattern("The target rejects 12 of the quotas .*client-id=c\\d+.; \\.\\.\\.\\)");
            assertThat(guarded.run(ExitCode.FAILED, "backup " + directory.resolve("all")))
                    .contains("Cannot read the ACLs", "The backup is in");
            guarded.run("backup " + directory.resolve("topic") + " --topic kept");
            guarded.run("backup " + directory.resolve("accepted") + " --allow-incomplete");
        }
    }

    @Test
    void refusesRecordsThatRetentionWouldDeleteUntilTheUserChooses(@TempDir Path directory) throws Exception {
        try (var producer = source.producer(Map.of())) {
            for (String topic : List.of("ancient", "archive")) {
                source.run("topic create " + topic + " --config retention.ms=-1");
                producer.send(new ProducerRecord<>(topic, 0, 1000L, "k", "v")).get();
            }
        }
        source.run("backup " + directory + " --topic ancient,archive");
        String restore = "restore " + directory + " --topic ancient --config retention.ms=60000";

        assertThat(target.run(ExitCode.FAILED, restore))
                .contains("1 of 1 in ancient", "--allow-expired", "--config retention.ms=-1");
        assertThat(target.image().topic("ancient")).isEmpty();
        assertThat(target.run(restore + " --allow-expired")).contains("Restored 1 record");
        target.run("restore " + directory + " --topic archive");
        assertThat(target.read("archive")).containsExactly("0:v");
    }

    @Test
    void restoresATopicWhoseOldestRecordsHadExpiredBeforeTheBackup(@TempDir Path directory) throws Exception {
        try (var producer = source.producer(Map.of())) {
            for (int days = 8; days >= 0; days -= 2) {
                long timeMs = System.currentTimeMillis() - Duration.ofDays(days).toMillis();
                producer.send(new ProducerRecord<>("busy", 0, timeMs, "k", "v")).get();
            }
        }
        source.run("backup " + directory + " --topic busy");

        assertThat(target.run("restore " + directory + " --topic busy"))
                .contains("Restored 5 records", "1 of 5 in busy");
    }

    @Test
    void refusesToDeleteASingleRecordThatWasWithinRetentionAtTheBackup(@TempDir Path directory) throws Exception {
        try (var producer = source.producer(Map.of())) {
            for (int days : List.of(6, 1, 1, 0)) {
                long timeMs = System.currentTimeMillis() - Duration.ofDays(days).toMillis();
                producer.send(new ProducerRecord<>("week", 0, timeMs, "k", "v")).get();
            }
        }
        source.run("backup " + directory + " --topic week");

        assertThat(target.run(
                        ExitCode.FAILED, "restore " + directory + " --topic week --config retention.ms=432000000"))
                .contains("1 of 4 in week", "--allow-expired", "--config retention.ms=-1");
        assertThat(target.image().topic("week")).isEmpty();
    }

    @Test
    void failsIfTheUserMayNotSeeAllChosenTopics(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("super.users", "User:admin", "allow.everyone.if.no.acl.found", "true");
        try (var guarded = new LocalCluster(directory.resolve("guarded"), settings)) {
            guarded.produce("shop.orders", "a");
            guarded.produce("hr.salaries", "b");
            var hidden = new ResourcePattern(ResourceType.TOPIC, "hr.", PatternType.PREFIXED);
            var owner = new AccessControlEntry("User:hr", "*", AclOperation.READ, AclPermissionType.ALLOW);
            guarded.logs()
                    .admin()
                    .createAcls(List.of(new AclBinding(hidden, owner)))
                    .all()
                    .get();

            assertThat(guarded.run(ExitCode.FAILED, "backup " + directory.resolve("all")))
                    .contains("may not see all topics", "hr.*");
            assertThat(target.run(
                            ExitCode.FAILED,
                            "migrate --once --topic *.* --from " + guarded.bootstrap() + " --exclude shop.*"))
                    .contains("hr.*", "Not ready");
            guarded.run("backup " + directory.resolve("others") + " --exclude hr.*");
            guarded.run("backup " + directory.resolve("shop") + " --topic shop.*");
        }
    }

    @Test
    void laterMigrationIsNotReadyWhileTheTargetHasARevokedAcl(@TempDir Path directory) throws Exception {
        try (var from = new LocalCluster(directory.resolve("from"), Map.of("super.users", "User:ANONYMOUS"));
                var to = new LocalCluster(directory.resolve("to"), Map.of("super.users", "User:ANONYMOUS"))) {
            String migrate = "migrate --once --from " + from.bootstrap();
            from.produce("orders", "a");
            from.run("acl add --user ann --topic orders --describe");
            from.run("acl add --user bob --topic orders --describe");
            to.run(migrate);
            assertThat(to.run(migrate)).contains("Ready to switch");

            from.run("acl remove --user ann --topic orders --describe");

            assertThat(to.run(ExitCode.FAILED, migrate)).contains("User:ann", "Not ready to switch");
            assertThat(to.run(migrate + " --allow-incomplete")).contains("Ready to switch");
            to.run("acl remove --user ann --topic orders --describe");
            assertThat(to.run(migrate)).contains("Ready to switch");
        }
    }

    @Test
    void cutOfABusyClusterHasTheLaterEndsAndOffsetsOfGroups() throws Exception {
        source.produce("cut", "a");
        var reader = new SnapshotReader(source.logs(), silent());
        ClusterSnapshot earlier = reader.snapshot(reader.topics(List.of("cut")), ClusterPolicies.NONE);
        source.produce("cut", "b", "c");
        source.run("consume cut --group cutters --count 2");

        assertThat(new BrokerCut(source.logs()).take(earlier))
                .isNotEqualTo(earlier)
                .isEqualTo(reader.snapshot(earlier.topics(), ClusterPolicies.NONE));
    }

    @Test
    void leavesTopicsWithOtherRecordsUnchanged(@TempDir Path directory) throws Exception {
        source.produce("taken", "a", "b");
        target.produce("taken", "mine");
        String migrate = "migrate --once --topic taken --from " + source.bootstrap();
        source.run("backup " + directory + " --topic taken");
        source.run("topic purge taken");

        assertThat(target.run(ExitCode.FAILED, "restore " + directory)).contains("taken-0 in the target is not a copy");
        assertThat(target.run(ExitCode.FAILED, migrate)).contains("it has records before offset 2");
        assertThat(source.run(ExitCode.USAGE, migrate)).contains("the same cluster");
        assertThat(target.read("taken")).containsExactly("0:mine");
    }

    @Test
    void rejectsMissingTruncatedAndDamagedFiles(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("file");
        assertThat(target.run(ExitCode.NOT_FOUND, "restore " + file)).contains("There is no backup");
        source.produce("damaged", "record to damage");
        source.run("backup " + file + " --topic damaged");
        assertThat(source.run(ExitCode.USAGE, "backup " + file)).contains("exists already");
        byte[] bytes = Files.readAllBytes(file);

        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
        assertThat(target.run(ExitCode.FAILED, "restore " + file)).contains("bytes instead of " + bytes.length);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("record to damage")]++;
        Files.write(file, bytes);
        assertThat(target.run(ExitCode.FAILED, "restore " + file)).contains("wrong checksum of records of damaged-0");
        Files.writeString(file, "text");
        assertThat(target.run(ExitCode.FAILED, "restore " + file)).contains("is not a backup");
    }
}
