package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.compat.ForkedCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Each schema id keeps one meaning in both clusters of a pair. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbySchemasIT {
    @Test
    void oldPrimaryReturnsWithItsOwnSchemaAndFollowsANewPartition(@TempDir Path files) throws IOException {
        try (var east = Region.single("absence-east");
                var west = Region.single("absence-west")) {
            east.write("orders", List.of("a"));
            east.grant("ann");
            east.write("private", List.of("only copy"));
            west.millrace("config", "set", "log.retention.ms=987654321").assertSucceeded();
            west.follow(east, "--topic", "orders*", "--keep", "6h");
            assertThat(west.follow(east, "--exclude", "private").out()).contains("orders* but private", "by 6");
            assertThat(east.refusalToFollow(west)).contains("is the standby of this cluster");
            west.awaitCut();

            west.kill();
            east.write("orders", List.of("lost"));
            int lostId = register(east, files, "orders-value", "string");
            east.millrace("schema", "compatibility", "orders-value", "--set", "NONE")
                    .assertSucceeded();
            east.kill();
            west.startAgain();
            west.awaitStatus("what was written in the last");
            west.millrace("standby", "promote", "--force").assertSucceeded();
            assertThat(register(west, files, "orders-value", "long")).isGreaterThan(lostId);
            east.startAgain();
            east.awaitStatus("was promoted by force");

            east.follow(west, "--rewind");
            east.awaitCut();
            east.awaitUsers("ann");
            assertThat(east.millrace("config", "get", "--topic", "private", "retention.ms")
                            .out())
                    .contains("604800000");
            assertThat(east.millrace("schema", "compatibility", "orders-value").out())
                    .contains("BACKWARD");
            try (Admin admin = west.clients().admin();
                    var producer = west.clients().producer()) {
                done(admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(2)))
                        .all());
                assertThat(producer.send(new ProducerRecord<>("orders", 1, "key", "b")))
                        .succeedsWithin(Region.LIMIT);
            }
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(east.millrace("consume", "orders", "--until-end")
                                    .lines())
                            .containsExactlyInAnyOrder("a", "b"));
            assertThat(east.millrace("schema", "show", "orders-value")
                            .assertSucceeded()
                            .out())
                    .contains("long");
            for (Region region : List.of(east, west)) {
                assertThat(region.millrace("schema", "show", "--id", String.valueOf(lostId))
                                .out())
                        .as("the schema that the failover had lost")
                        .contains("string");
            }
        }
    }

    @Test
    void standbyNamesALostSchemaThatThePrimaryCannotTakeUntilItIsDeleted(@TempDir Path files) throws IOException {
        Path money = Files.writeString(files.resolve("money.avsc"), """
                {"type": "fixed", "name": "money", "size": 8}""");
        Path price = Files.writeString(files.resolve("price.avsc"), """
                ["null", "money"]""");
        try (var east = Region.single("refused-east");
                var west = Region.single("refused-west")) {
            east.millrace("schema", "register", "money", money.toString()).assertSucceeded();
            west.follow(east);
            west.awaitCut();
            west.kill();
            east.millrace("schema", "register", "price", price.toString(), "--reference", "money")
                    .assertSucceeded();
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            west.millrace("schema", "delete", "money", "--permanent", "--yes").assertSucceeded();
            east.startAgain();

            east.follow(west, "--rewind");

            east.awaitStatus("The primary has not taken these schemas", "version 1 of subject 'price'");
            assertThat(east.millrace("doctor").out()).contains("version 1 of subject 'price'");
            east.millrace("schema", "delete", "price", "--version", "1", "--permanent", "--yes")
                    .assertSucceeded();
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(east.millrace("standby", "status")
                                    .assertSucceeded()
                                    .out())
                            .doesNotContain("has not taken"));
        }
    }

    /** A restore skips ids in the primary, which the standby does not learn while it is down. */
    @Test
    void promotedStandbyAvoidsTheIdsThatItsPrimaryHasAssignedAfterARestore(@TempDir Path files) throws IOException {
        try (var east = Region.single("restored-east");
                var west = Region.single("restored-west")) {
            east.millrace("topic", "create", "orders").assertSucceeded();
            assertThat(register(east, files, "int")).isEqualTo(1);
            String backup = files.resolve("backup").toString();
            east.millrace("backup", backup).assertSucceeded();
            west.follow(east);
            west.awaitCut();

            west.kill();
            east.millrace("restore", backup).assertSucceeded();
            int lost = register(east, files, "string");
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            int later = register(west, files, "long");
            east.startAgain();
            east.follow(west, "--rewind");
            east.awaitCut();

            assertThat(lost).isBetween(1_001, later - 1);
            for (Region region : List.of(east, west)) {
                assertThat(region.millrace("schema", "show", "--id", "" + lost).out())
                        .contains("string");
                assertThat(region.millrace("schema", "show", "--id", "" + later).out())
                        .contains("long");
            }
        }
    }

    /** Registers a primitive type under its own name, and returns the id. */
    private static int register(Region region, Path files, String type) throws IOException {
        return register(region, files, type, type);
    }

    private static int register(Region region, Path files, String subject, String type) throws IOException {
        Path file = Files.writeString(files.resolve(type + ".avsc"), '"' + type + '"');
        String json = region.millrace("schema", "register", subject, file.toString(), "--json")
                .assertSucceeded()
                .out();
        return new JsonMapper().readTree(json).required("id").intValue();
    }

    /** The standby may have copied a record with the lost id just before the primary failed. */
    @Test
    void primaryFromOlderDisksGivesNoLostIdToAnotherSchema(@TempDir Path files) throws IOException {
        try (var east = Region.single("reuse-east");
                var west = Region.single("reuse-west")) {
            assertThat(register(east, files, "int")).isEqualTo(1);
            west.follow(east);
            west.awaitCut();
            west.kill();
            Path data = east.cluster().broker(0).home().resolve("data");
            ForkedCommand.of("cp", "-a", data.toString(), data + "-earlier")
                    .run()
                    .assertSucceeded();
            int lost = register(east, files, "string");

            east.kill();
            Files.move(data, data.resolveSibling("later"));
            Files.move(Path.of(data + "-earlier"), data);
            east.startAgain();
            int next = register(east, files, "long");
            west.startAgain();

            assertThat(next).isNotEqualTo(lost);
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(west.millrace("schema", "show", "--id", String.valueOf(next))
                                    .out())
                            .contains("long"));
            west.millrace("schema", "show", "--id", String.valueOf(lost)).assertFailed();
        }
    }

    @Test
    void createRefusesAClusterWithAnotherSchemaUnderTheSameId(@TempDir Path files) throws IOException {
        try (var east = Region.single("absence-east");
                var west = Region.single("absence-west")) {
            east.millrace(
                            "schema",
                            "register",
                            "charge",
                            Files.writeString(files.resolve("a.avsc"), "\"string\"")
                                    .toString())
                    .assertSucceeded();
            west.millrace(
                            "schema",
                            "register",
                            "refund",
                            Files.writeString(files.resolve("b.avsc"), "\"long\"")
                                    .toString())
                    .assertSucceeded();

            assertThat(west.refusalToFollow(east)).contains("belongs to another schema", "empty data directories");
            assertThat(west.status().path("state").asText()).isEqualTo("none");
        }
    }
}
