package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import io.millrace.storage.sim.SimulatedCrash;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests crashes while a volume is full. */
class FullVolumeCrashTest {
    private static final int SEEDS = 100;
    private static final int MAX_CHANGES_OF_A_START = 25;

    @Test
    void doesNotRecoverAppendsThatWereRejectedForLackOfSpace() throws Exception {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimStore sim = new SimStore(seed, "/a/data");
            PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
            sim.append(log, Batches.batch(1, "a"));
            ByteBuffer fits = Batches.batch(2, "b");
            sim.disk().capacity("a", sim.disk().usedBytes("a") + fits.remaining() + 10);
            List<AppendOutcome> outcomes = new ArrayList<>();
            log.append(LogAppend.of(fits, 0, Origin.CLIENT, outcomes::add));
            log.append(LogAppend.of(Batches.batch(3, "c"), 0, Origin.CLIENT, outcomes::add));
            sim.runWorkers();
            assertThat(outcomes).hasSize(2).allMatch(AppendOutcome.Refused.class::isInstance);

            sim.losePower();
            assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0))
                    .as("seed %d", seed)
                    .containsExactly("a");
        }
    }

    /** There was no space to save the new log start offset. */
    @Test
    void leavesNoGapBetweenTheSegmentsThatItWasDeleting() throws Exception {
        LogConfig config = TestConfigs.segmentBytes(100);
        List<String> values = List.of("a", "b", "c", "d", "e");
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimStore sim = new SimStore(seed, "/a/data");
            PartitionLog log = sim.log(0, config);
            values.forEach(value -> sim.append(log, Batches.batch(1, value)));
            sim.disk()
                    .add(new SimFault(
                            Set.of(SimOp.WRITE),
                            path -> path.endsWith("checkpoint.tmp"),
                            1,
                            "No space left on device",
                            false));
            var start = log.advanceStart(4);
            sim.runWorkers();
            assertThat(start).isNotDone();

            sim.losePower();

            PartitionLog recovered = sim.log(0, config);
            assertThat(TestStore.values(recovered, recovered.logStartOffset()))
                    .as("seed %d", seed)
                    .isEqualTo(values.subList((int) recovered.logStartOffset(), values.size()))
                    .endsWith("e");
        }
    }

    /** There was no space to remove the deleted log from the checkpoint, and a new log uses its name. */
    @Test
    void separatesANewLogFromADeletedOneWithTheSameName() throws Exception {
        TopicIdPartition successor = new TopicIdPartition(new Uuid(2, 2), 0, "t");
        boolean crashed = true;
        for (int crashAt = 1; crashed; crashAt++) {
            for (int secondAt = 1; secondAt <= MAX_CHANGES_OF_A_START; secondAt++) {
                SimStore sim = new SimStore(crashAt + 31L * secondAt, "/a/data");
                sim.append(sim.log(0, LogConfig.DEFAULTS), Batches.batch(1, "old"));
                sim.store().checkpoint();
                sim.runWorkers();
                crashed = deleteWithoutSpace(sim, crashAt);
                sim.kill();

                boolean appended = appendUntil(sim, successor, secondAt);
                sim.kill();
                assertThat(TestStore.values(sim.log(successor, LogConfig.DEFAULTS), 0))
                        .as("crash at change %d of the deletion, and at %d after it", crashAt, secondAt)
                        .hasSizeGreaterThanOrEqualTo(appended ? 1 : 0);
            }
        }
    }

    /** Appends to a new log until a crash. Returns whether the append was completed before it. */
    private static boolean appendUntil(SimStore sim, TopicIdPartition partition, int crashAt) {
        List<AppendOutcome> outcomes = new ArrayList<>();
        sim.disk().crashAtChange(crashAt);
        try {
            sim.log(partition, LogConfig.DEFAULTS)
                    .append(LogAppend.of(Batches.batch(1, "new"), 0, Origin.CLIENT, outcomes::add));
            sim.runWorkers();
        } catch (SimulatedCrash e) {
            return !outcomes.isEmpty();
        }
        return true;
    }

    /** Deletes a log. Returns whether the disk has crashed at the given change. */
    private static boolean deleteWithoutSpace(SimStore sim, int crashAt) {
        sim.disk().capacity("a", sim.disk().usedBytes("a"));
        sim.disk().crashAtChange(crashAt);
        try {
            var _ = sim.store().delete(SimStore.partition(0));
            sim.runWorkers();
            return false;
        } catch (SimulatedCrash e) {
            return true;
        }
    }
}
