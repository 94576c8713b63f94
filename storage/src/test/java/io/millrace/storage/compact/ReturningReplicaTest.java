package io.millrace.storage.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.log.CleanedOffsets;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica that is reassigned to another broker and back starts with an empty log, of which nothing is compacted or flushed. */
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
        for (int i = 0; i < APPENDS; i++) {
            logs.forEach(log ->
                    log.append(new LogAppend(Batches.keyed(store.nowMs, "key", "new"), 0, Origin.CLIENT, _ -> {})));
            store.runWorkers();
        }
        assertThat(logs.getFirst().durableEnd().offset()).isEqualTo(APPENDS);

        store.restart(true);

        assertThat(store.lines(store.log(0))).hasSize(APPENDS).containsOnly("key=new");
    }
}
