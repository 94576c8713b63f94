package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestStore;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TopicsDifferingInCaseTest {
    private static final Path TOPICS = Path.of("/a/data/topics");
    private static final TopicIdPartition LOWER = new TopicIdPartition(new Uuid(1, 1), 0, "orders");
    private static final TopicIdPartition MIXED = new TopicIdPartition(new Uuid(1, 2), 0, "Orders");
    private static final TopicIdPartition UPPER = new TopicIdPartition(new Uuid(1, 3), 0, "ORDERS");

    private final SimStore sim = new SimStore("/a/data");

    TopicsDifferingInCaseTest() throws IOException {}

    @Test
    void keepTheirOwnRecordsIfTheFileSystemIgnoresCase() throws IOException {
        ignoreCase();
        appendTo(MIXED);
        sim.restart();
        appendTo(LOWER, UPPER);
        sim.losePower();

        assertOwnRecords(LOWER, MIXED, UPPER);
        assertThat(logs()).containsExactlyInAnyOrder("Orders-0", "orders-0+1", "ORDERS-0+2");
    }

    @Test
    void deletionLeavesTheOtherTopicAndFreesTheName() throws IOException {
        ignoreCase();
        appendTo(LOWER, MIXED);

        var deleted = sim.store().delete(LOWER);
        sim.runWorkers();
        appendTo(UPPER);
        sim.restart();

        assertThat(deleted).isCompleted();
        assertThat(sim.store().stored()).containsExactlyInAnyOrder(MIXED, UPPER);
        assertOwnRecords(MIXED, UPPER);
        assertThat(logs()).containsExactlyInAnyOrder("ORDERS-0", "Orders-0+1");
    }

    @Test
    void haveKafkasNamesIfTheFileSystemTellsCaseApart() throws IOException {
        appendTo(LOWER, MIXED);

        assertThat(logs()).containsExactlyInAnyOrder("orders-0", "Orders-0");
    }

    @Test
    void openInACopyOnAFileSystemThatTellsCaseApart() throws IOException {
        appendTo(LOWER, MIXED);
        sim.restart();
        sim.disk().rename(TOPICS.resolve("Orders-0"), TOPICS.resolve("Orders-0+1"));
        sim.kill();

        assertOwnRecords(LOWER, MIXED);
    }

    private void ignoreCase() throws IOException {
        sim.startOn(SimDisk.ignoringCase(() -> 0, sim.random()));
    }

    private void appendTo(TopicIdPartition... partitions) {
        for (TopicIdPartition partition : partitions) {
            sim.append(sim.log(partition, LogConfig.DEFAULTS), Batches.batch(1, partition.topic()));
        }
    }

    private void assertOwnRecords(TopicIdPartition... partitions) {
        for (TopicIdPartition partition : partitions) {
            assertThat(TestStore.values(sim.log(partition, LogConfig.DEFAULTS), 0))
                    .containsExactly(partition.topic());
        }
    }

    private List<String> logs() throws IOException {
        return sim.disk().list(TOPICS).stream()
                .filter(name -> !name.endsWith("-delete"))
                .toList();
    }
}
