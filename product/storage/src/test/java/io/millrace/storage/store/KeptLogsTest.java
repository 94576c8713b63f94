package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.KeptTopicName;
import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptLogsTest {
    private static final LogConfig CONFIG = TestConfigs.segmentBytes(150);
    private static final Path DATA = Path.of("/a/data");
    private static final TopicIdPartition LIVE = SimStore.partition(0);
    private static final TopicIdPartition KEPT = KeptTopicName.of(LIVE.topicId(), 0);
    private static final TopicIdPartition RENAMED = new TopicIdPartition(new Uuid(3, 3), 0, "other");
    private static final TopicIdPartition SUCCESSOR = new TopicIdPartition(new Uuid(2, 2), 0, LIVE.topic());

    /** The log starts inside a segment, which only the checkpoint knows. */
    private static SimStore storeWithRecords(long seed, String... directories) throws IOException {
        SimStore sim = new SimStore(seed, directories);
        PartitionLog log = sim.log(LIVE, CONFIG);
        List.of("a", "b", "c", "d").forEach(value -> sim.append(log, Batches.batch(1, value)));
        var _ = log.advanceStart(1);
        sim.runWorkers();
        return sim;
    }

    private static void rename(SimStore sim, TopicIdPartition from, TopicIdPartition to) {
        var _ = sim.store().kept().rename(from, to);
    }

    private static List<String> values(SimStore sim, TopicIdPartition partition) {
        PartitionLog log = sim.log(partition, CONFIG);
        return TestStore.values(log, log.logStartOffset());
    }

    @Test
    void namesCanBeUsedBeforeTheFilesAreRenamed() throws Exception {
        for (long seed = 1; seed <= 20; seed++) {
            SimStore sim = storeWithRecords(seed, "/a/data");
            rename(sim, LIVE, KEPT);
            var successor = sim.store().open(SUCCESSOR, CONFIG);
            rename(sim, KEPT, RENAMED);

            assertThat(values(sim, RENAMED)).containsExactly("b", "c", "d");
            sim.append(successor.join(), Batches.batch(1, "new"));
            sim.append(sim.log(RENAMED, CONFIG), Batches.batch(1, "e"));
            sim.losePower();

            assertThat(sim.store().stored()).containsExactlyInAnyOrder(SUCCESSOR, RENAMED);
            assertThat(values(sim, RENAMED)).containsExactly("b", "c", "d", "e");
            assertThat(values(sim, SUCCESSOR)).containsExactly("new");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logHasOneOfItsNamesAfterACrashAtAnyChange(boolean losesPower) throws Exception {
        boolean crashed = true;
        for (int crashAt = 1; crashed; crashAt++) {
            SimStore sim = storeWithRecords(crashAt, "/a/data");
            sim.disk().crashAtChange(crashAt);
            try {
                rename(sim, LIVE, KEPT);
                rename(sim, KEPT, RENAMED);
                sim.runWorkers();
            } catch (SimulatedCrash e) {
                assertThat(sim.disk().hasCrashed()).isTrue();
            }
            crashed = sim.disk().hasCrashed();
            sim.startOn(losesPower ? sim.disk().afterPowerFailure() : sim.disk().afterKill());

            assertThat(sim.store().stored()).as("crash at change %d", crashAt).hasSize(1);
            TopicIdPartition found = sim.store().stored().iterator().next();
            if (!found.equals(RENAMED)) {
                rename(sim, found, RENAMED);
            }
            sim.append(sim.log(SUCCESSOR, CONFIG), Batches.batch(1, "new"));
            sim.kill();

            assertThat(values(sim, RENAMED)).as("crash at change %d", crashAt).containsExactly("b", "c", "d");
            assertThat(values(sim, SUCCESSOR)).as("crash at change %d", crashAt).containsExactly("new");
        }
    }

    @Test
    void keptLogsAreNotDescribedAndTheirFilesAreDeletedWithoutDelay() throws Exception {
        SimStore sim = storeWithRecords(1, "/a/data");
        rename(sim, LIVE, KEPT);
        sim.runWorkers();

        assertThat(sim.store().directories().getFirst().logs()).isEmpty();
        assertThat(sim.store().kept().topicSizes().get(LIVE.topicId())).isPositive();

        var _ = sim.store().delete(KEPT);
        sim.runWorkers();
        assertThat(sim.disk().list(DATA.resolve("topics"))).isEmpty();
    }

    @Test
    void logWithoutFilesLeavesNothing() throws Exception {
        SimStore sim = new SimStore("/a/data");
        sim.log(LIVE, CONFIG);
        rename(sim, LIVE, KEPT);
        sim.runWorkers();
        assertThat(sim.store().stored()).isEmpty();

        sim.log(LIVE, CONFIG);
        rename(sim, LIVE, KEPT);
        rename(sim, KEPT, LIVE);
        sim.append(sim.log(LIVE, CONFIG), Batches.batch(1, "a"));
        assertThat(values(sim, LIVE)).containsExactly("a");
    }

    @Test
    void deletionFreesALogThatAFullVolumeCannotRename() throws Exception {
        SimStore sim = storeWithRecords(1, "/a/data");
        sim.disk().capacity("a", sim.disk().usedBytes("a"));
        var renamed = sim.store().kept().rename(LIVE, KEPT);
        sim.runWorkers();
        assertThat(renamed).isNotDone();
        assertThat(sim.store().kept().neededBytes()).containsOnlyKeys(DATA);
        assertThat(sim.store().kept().sizes(DATA).get(KEPT)).isPositive();

        var deleted = sim.store().delete(KEPT);
        sim.runWorkers();

        assertThat(deleted).isCompleted();
        assertThat(sim.disk().list(DATA.resolve("topics"))).isEmpty();
    }

    @Test
    void keepsALogAtAnyPointOfAMoveBetweenDirectories() throws Exception {
        boolean hasMoved = false;
        for (int steps = 0; !hasMoved; steps++) {
            SimStore sim = storeWithRecords(steps, "/a/data", "/b/data");
            var _ = sim.store().moves().move(LIVE, CONFIG, Path.of("/b/data"));
            for (int step = 0; step < steps; step++) {
                sim.workers().step(sim.random());
            }
            hasMoved = sim.store().directories().getFirst().logs().isEmpty();
            rename(sim, LIVE, KEPT);
            rename(sim, KEPT, RENAMED);

            assertThat(values(sim, RENAMED)).as("after %d steps", steps).containsExactly("b", "c", "d");
            sim.losePower();
            assertThat(sim.store().stored()).containsExactly(RENAMED);
            assertThat(values(sim, RENAMED)).as("after %d steps", steps).containsExactly("b", "c", "d");
        }
    }
}
