package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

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
            east.millrace(
                            "schema",
                            "register",
                            "orders-value",
                            Files.writeString(files.resolve("a.avsc"), "\"string\"")
                                    .toString())
                    .assertSucceeded();
            east.millrace("schema", "compatibility", "orders-value", "--set", "NONE")
                    .assertSucceeded();
            east.kill();
            west.startAgain();
            west.awaitStatus("what was written in the last");
            west.millrace("standby", "promote", "--force").assertSucceeded();
            west.millrace(
                            "schema",
                            "register",
                            "orders-value",
                            Files.writeString(files.resolve("b.avsc"), "\"long\"")
                                    .toString())
                    .assertSucceeded();
            east.startAgain();
            east.awaitStatus("was promoted by force");
            assertThat(west.refusalToFollow(east)).contains("is the standby of this cluster");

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
            assertThat(east.millrace("schema", "show", "--id", "1")
                            .assertSucceeded()
                            .out())
                    .contains("string");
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

            assertThat(west.refusalToFollow(east))
                    .contains("the id belongs to another schema", "empty data directories");
            assertThat(west.status().path("state").asText()).isEqualTo("none");
        }
    }
}
