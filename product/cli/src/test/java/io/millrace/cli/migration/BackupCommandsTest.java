package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.TransferWarnings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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

    private static ClusterPolicies policies(LocalCluster cluster) {
        var warnings = new TransferWarnings(new TransferListener() {
            @Override
            public void progress(String status) {}

            @Override
            public void warning(String warning) {}
        });
        return new PolicyReader(cluster.logs().admin(), "cluster", true, warnings).read(ClusterPolicies.NONE);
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
    void warnsOfRecordsThatRetentionIsGoingToDelete(@TempDir Path directory) throws Exception {
        try (var producer = source.producer(Map.of())) {
            source.run("topic create ancient --config retention.ms=-1");
            producer.send(new ProducerRecord<>("ancient", 0, 1000L, "k", "v")).get();
        }
        source.run("backup " + directory + " --topic ancient");

        assertThat(target.run("restore " + directory + " --topic ancient --config retention.ms=60000"))
                .contains("older than their retention.ms, which the broker deletes: ancient");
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
