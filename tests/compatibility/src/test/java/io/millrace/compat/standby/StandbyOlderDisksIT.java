package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** The primary starts from an older copy of its disks. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyOlderDisksIT {
    @Test
    void revokedAccessEndsButAPrimaryFromOlderDisksChangesNone() throws IOException {
        try (var primary = Region.single("absence-primary");
                var standby = Region.single("absence-standby")) {
            primary.grant("ann");
            standby.grant("own");
            standby.follow(primary, "--keep", "0s");
            standby.awaitUsers("ann", "own");
            Path data = primary.cluster().broker(0).home().resolve("data");
            primary.cluster().broker(0).stop();
            ForkedCommand.of("cp", "-a", data.toString(), data + "-earlier")
                    .run()
                    .assertSucceeded();
            primary.startAgain();

            standby.kill();
            try (Admin admin = primary.clients().admin()) {
                done(admin.deleteAcls(List.of(AclBindingFilter.ANY)).all());
                done(admin.alterUserScramCredentials(
                                List.of(new UserScramCredentialDeletion("ann", ScramMechanism.SCRAM_SHA_256)))
                        .all());
            }
            primary.grant("bob");
            primary.write("later", List.of("only copy"));
            standby.startAgain();
            standby.awaitUsers("bob", "own");
            standby.awaitCut();

            standby.kill();
            primary.kill();
            Files.move(data, data.resolveSibling("later"));
            Files.move(Path.of(data + "-earlier"), data);
            primary.startAgain();
            primary.millrace("topic", "create", "a", "b", "c", "d", "e", "f").assertSucceeded();
            primary.kill();
            primary.startAgain();
            standby.startAgain();
            standby.awaitStatus("The primary has lost metadata");
            assertThat(standby.read("later")).containsExactly("only copy");
            standby.awaitUsers("bob", "own");
        }
    }

    /** The last batch of this topic is the same in both clusters, so only the count shows the older disks. */
    @Test
    void noRecordFromOlderDisksIsCopiedBeforeTheDirectorNoticesThem() throws IOException {
        try (var primary = Region.single("mixed-primary");
                var standby = Region.single("mixed-standby")) {
            primary.write("quiet", List.of("shared"));
            standby.follow(primary);
            standby.awaitCut();
            Path data = primary.cluster().broker(0).home().resolve("data");
            primary.cluster().broker(0).stop();
            ForkedCommand.of("cp", "-a", data.toString(), data + "-earlier")
                    .run()
                    .assertSucceeded();
            primary.startAgain();
            primary.write("busy", List.of("lost"));
            standby.awaitCut();

            standby.kill();
            primary.kill();
            Files.move(data, data.resolveSibling("later"));
            Files.move(Path.of(data + "-earlier"), data);
            primary.startAgain();
            primary.write("quiet", List.of("other history"));
            standby.startAgain();

            standby.awaitStatus("The primary has lost metadata");
            assertThat(standby.read("quiet")).containsExactly("shared");
        }
    }

    @Test
    void primaryFromOlderDisksIsNoticedByASettingAlone() throws IOException {
        try (var primary = Region.single("absence-primary");
                var standby = Region.single("absence-standby")) {
            primary.write("orders", List.of("a"));
            standby.follow(primary);
            standby.awaitCut();
            Path data = primary.cluster().broker(0).home().resolve("data");
            primary.cluster().broker(0).stop();
            ForkedCommand.of("cp", "-a", data.toString(), data + "-earlier")
                    .run()
                    .assertSucceeded();
            primary.startAgain();
            primary.millrace("config", "set", "--topic", "orders", "retention.ms=-1")
                    .assertSucceeded();
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(
                            () -> assertThat(standby.millrace("config", "get", "--topic", "orders", "retention.ms")
                                            .out())
                                    .contains("-1"));
            standby.awaitCut();

            primary.kill();
            Files.move(data, data.resolveSibling("later"));
            Files.move(Path.of(data + "-earlier"), data);
            primary.startAgain();

            standby.awaitStatus("The primary has lost metadata");
        }
    }

    @Test
    void primaryFromOlderDisksIsNoticedByARecordAloneAndIsNeverFollowed() throws IOException {
        try (var primary = Region.single("absence-primary");
                var standby = Region.single("absence-standby");
                var producer = primary.clients().producer()) {
            primary.millrace("topic", "create", "table", "-c", "cleanup.policy=compact")
                    .assertSucceeded();
            primary.write("orders", List.of("a"));
            assertThat(producer.send(new ProducerRecord<>("table", "key", "value")))
                    .succeedsWithin(Region.LIMIT);
            standby.follow(primary);
            standby.awaitCut();
            Path data = primary.cluster().broker(0).home().resolve("data");
            primary.cluster().broker(0).stop();
            ForkedCommand.of("cp", "-a", data.toString(), data + "-earlier")
                    .run()
                    .assertSucceeded();
            primary.startAgain();
            primary.write("orders", List.of("lost"));
            standby.awaitCut();

            primary.kill();
            Files.move(data, data.resolveSibling("later"));
            Files.move(Path.of(data + "-earlier"), data);
            primary.startAgain();

            standby.awaitStatus(
                    "The primary has lost metadata",
                    "table: Partition 0: The primary has started from older disks",
                    "orders: Partition 0: The primary has started from older disks");
            assertThat(standby.millrace(
                                    "standby",
                                    "create",
                                    "--from",
                                    primary.cluster().bootstrap(),
                                    "--rewind",
                                    "--dry-run")
                            .err())
                    .contains("This cluster cannot follow", "empty data directories");
            standby.millrace("topic", "delete", "table", "--yes").assertSucceeded();
            assertThat(standby.millrace("standby", "promote", "--force", "--yes")
                            .assertFailed()
                            .err())
                    .contains("were deleted here: table.");
            assertThat(standby.read("orders")).containsExactly("a", "lost");

            standby.millrace("standby", "promote", "--force", "--yes", "--allow-partial-transactions")
                    .assertSucceeded();
            primary.awaitStatus("was promoted by force");
            assertThat(primary.millrace(
                                    "standby",
                                    "create",
                                    "--from",
                                    standby.cluster().bootstrap(),
                                    "--rewind",
                                    "--yes")
                            .assertFailed()
                            .err())
                    .contains("This cluster has started from an older copy of its disks", "empty data directories");

            try (var empty = Region.single("absence-empty")) {
                assertThat(empty.refusalToFollow(primary)).contains("takes no records", "promote --force");
                primary.millrace("standby", "promote", "--force", "--yes").assertSucceeded();
                empty.follow(primary);
                empty.awaitCut();
                assertThat(empty.read("orders")).containsExactly("a");
            }
        }
    }
}
