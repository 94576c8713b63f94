package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves a table from a primary to its standby. */
@Tag("system")
@Timeout(600)
class TableFailoverTest {
    @TempDir
    Path files;

    private BrokerServer eastBroker;
    private BrokerServer westBroker;
    private InProcessCommands east;
    private InProcessCommands west;
    private String create;

    @BeforeEach
    void writeTheFirstOfTwoCopiedRecords() throws IOException {
        eastBroker = InProcessCommands.broker(files.resolve("east"), Map.of());
        westBroker = InProcessCommands.broker(files.resolve("west"), Map.of());
        east = InProcessCommands.of(eastBroker);
        west = InProcessCommands.of(westBroker);
        create = "table create orders --once --column n=long --location " + files.resolve("table");
        east.run("topic create orders --partitions 1");
        produce(east, 1);
        east.run(create);
        produce(east, 2);
        west.run("standby create --from " + InProcessCommands.address(eastBroker));
        eventually(() -> assertThat(west.run("consume orders --until-end")).hasLineCount(2));
        eventually(() -> assertThat(west.run("group list")).contains("orders-table"));
    }

    @AfterEach
    void stop() {
        westBroker.close();
        eastBroker.close();
    }

    private void produce(InProcessCommands cluster, int number) throws IOException {
        cluster.run("produce orders --file " + Files.writeString(files.resolve("in"), "{\"n\":" + number + "}\n"));
    }

    private static String rows(InProcessCommands cluster) {
        return cluster.run("sql --json", "SELECT list(n ORDER BY n) AS n FROM iceberg.orders");
    }

    @Test
    void continuesAfterAPlannedSwitchAndAfterTheWayBack() throws IOException {
        assertThat(west.run(ExitCode.FAILED, create)).contains("standby");
        west.run("standby promote");
        produce(west, 3);
        west.run(create);
        assertThat(rows(west)).contains("[1,2,3]");
        east.run(ExitCode.FAILED, create);

        eventually(() -> assertThat(east.run("consume orders --until-end")).hasLineCount(3));
        east.run("standby promote");
        produce(east, 4);
        assertThat(east.run(ExitCode.FAILED, create))
                .contains("has taken over the files", "millrace table delete orders");
        east.run("table delete orders");
        east.run(create);
        assertThat(rows(east)).contains("[1,2,3,4]");
    }

    @Test
    void continuesAfterAForcedFailoverThatHasLostNoneOfItsRows() throws IOException {
        west.run("standby promote --force --detach --yes");
        produce(east, 3);
        produce(west, 4);
        west.run(create);
        assertThat(east.run(ExitCode.FAILED, create)).contains("has taken over the files");
        assertThat(rows(west)).contains("[1,2,4]");
    }

    @Test
    void stopsAfterAForcedFailoverThatHasLostOnlyAbortedRecordsThatItHasPassed() throws IOException {
        west.run("standby promote --force --detach --yes");
        Map<String, Object> settings =
                Map.of("bootstrap.servers", InProcessCommands.address(eastBroker), "transactional.id", "aborting");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>("orders", "{}"))).succeedsWithin(Duration.ofMinutes(1));
            producer.abortTransaction();
        }
        eventually(() -> {
            east.run(create);
            assertThat(east.run("group describe orders-table --json")).contains("\"committed\":4");
        });
        for (int number = 3; number <= 5; number++) {
            produce(west, number);
        }
        assertThat(west.run(ExitCode.FAILED, create)).contains("a forced failover has lost the table's last records");
    }

    @Test
    void stopsAfterAForcedFailoverThatHasLostOneOfItsRows() throws IOException {
        west.run("standby promote --force --detach --yes");
        produce(east, 3);
        east.run(create);
        produce(west, 4);
        assertThat(west.run(ExitCode.FAILED, create)).contains("a forced failover has lost the table's last records");
        assertThat(rows(east)).contains("[1,2,3]");
    }
}
