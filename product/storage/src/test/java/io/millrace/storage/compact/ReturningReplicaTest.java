package io.millrace.storage.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.log.CleanedOffsets;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica that is reassigned to another broker and back starts with an empty log, of which nothing is compacted or flushed. */
@Tag("system")
class ReturningReplicaTest {
    private static final int LOGS = 40;
    private static final int APPENDS = 8;

    @Test
    void keepsItsRecordsAfterAPowerFailure() throws IOException {
        CompactionStore store = withCompactedLog();
        delete(store);
        assertThatTheJournalRestoresNewRecords(store);
    }

    @Test
    void keepsItsRecordsIfItsDeletionWasInterrupted() throws IOException {
        int crashes = 0;
        while (true) {
            CompactionStore store = withCompactedLog();
            store.disk.crashAtChange(crashes + 1);
            try {
                delete(store);
                break;
            } catch (SimulatedCrash e) {
                crashes++;
            }
            store.restart(false);
            delete(store);
            assertThatTheJournalRestoresNewRecords(store);
        }
        assertThat(crashes).isGreaterThan(5);
    }

    @Test
    void keepsItsRecordsIfItWasDeletedFromAFullDisk() throws IOException {
        assertThatTheJournalRestoresNewRecords(withStaleEntry());
    }

    @Test
    void doesNotFlushTheCheckpointOnTheThreadOfAnAppend() throws IOException {
        CompactionStore store = withStaleEntry();
        PartitionLog log = store.store
                .open(CompactionStore.partition(0), TestConfigs.memory())
                .join();
        store.disk.repair();
        store.store.tick();
        int changes = store.disk.changes();

        log.append(LogAppend.of(Batches.batch(1, "new"), 0, Origin.CLIENT, _ -> {}));
        assertThat(store.disk.changes()).isEqualTo(changes);
        store.runWorkers();
        assertThat(log.end().offset()).isEqualTo(1);
    }

    /** The deletion cannot remove the log's entry from the cleaner's checkpoint, and the next start cannot either. */
    private static CompactionStore withStaleEntry() throws IOException {
        var full = new SimFault(
                Set.of(SimOp.WRITE),
                path -> path.toString().contains("cleaner-checkpoint"),
                1,
                "No space left on device",
                false);
        CompactionStore store = withCompactedLog();
        store.disk.add(full);
        var _ = store.store.delete(CompactionStore.partition(0));
        store.runWorkers();
        SimDisk next = store.disk.afterKill();
        next.add(full);
        store.startOn(next);
        store.runWorkers();
        return store;
    }

    private static CompactionStore withCompactedLog() throws IOException {
        CompactionStore store = new CompactionStore();
        PartitionLog log = store.log(0);
        for (int i = 0; i < 50; i++) {
            store.put(log, "key", "old");
        }
        store.settle(log);
        store.clean();
        assertThat(CleanedOffsets.in(store.disk, CompactionStore.DATA).changedTo(log.partition()))
                .isGreaterThan(APPENDS);
        return store;
    }

    private static void delete(CompactionStore store) {
        var deleted = store.store.delete(CompactionStore.partition(0));
        store.runWorkers();
        assertThat(deleted).isCompleted();
    }

    private static void assertThatTheJournalRestoresNewRecords(CompactionStore store) throws IOException {
        List<PartitionLog> logs = IntStream.range(0, LOGS).mapToObj(store::log).toList();
        store.disk.repair();
        store.store.tick(); // finds the free space
        for (int i = 0; i < APPENDS; i++) {
            logs.forEach(log ->
                    log.append(LogAppend.of(Batches.keyed(store.nowMs, "key", "new"), 0, Origin.CLIENT, _ -> {})));
            // The maintenance thread may be late.
            store.workers.drain("log-appender " + CompactionStore.DATA);
            store.workers.drain("log-flusher " + CompactionStore.DATA);
        }
        assertThat(logs.getFirst().durableEnd().offset()).isEqualTo(APPENDS);
        assertThat(CleanedOffsets.in(store.disk, CompactionStore.DATA).changedTo(CompactionStore.partition(0)))
                .as("the offset before which the journal would restore nothing")
                .isZero();

        store.restart(true);

        assertThat(store.lines(store.log(0))).hasSize(APPENDS).containsOnly("key=new");
    }
}
