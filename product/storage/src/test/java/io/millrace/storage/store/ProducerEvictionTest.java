package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProducerEvictionTest {
    private static final int ENTRIES = 100;

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final StateBudget budget = new StateBudget(StateKind.PRODUCERS, ENTRIES * ProducerBudget.ENTRY_BYTES);
    private final SimStore sim = new SimStore(1, () -> Instant.ofEpochMilli(nowMs.get()), "/a");

    ProducerEvictionTest() throws IOException {
        sim.restart(config -> config.withProducerBudget(budget));
    }

    private PartitionLog log(int number) {
        return sim.log(number, LogConfig.DEFAULTS);
    }

    private AppendOutcome send(int log, long producerId, int sequence) {
        return sim.append(log(log), Batches.idempotent(producerId, 0, sequence, 1, "v"));
    }

    private void sendOnce(int log, long firstProducerId, int producers) {
        LongStream.range(firstProducerId, firstProducerId + producers)
                .forEach(id -> assertThat(send(log, id, 0)).isInstanceOf(AppendOutcome.Appended.class));
    }

    private List<Long> producers(int log) {
        var producers = log(log).producers();
        sim.runWorkers();
        return producers.join().stream().map(LogProducer::producerId).toList();
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            sim.store().tick();
            sim.runWorkers();
        }
    }

    @Test
    void evictsFromTheLogsWithTheMostProducers() {
        sendOnce(0, 0, 10);
        sendOnce(1, 0, 90);
        sendOnce(2, 0, 200);
        tick(3);

        assertThat(producers(0)).hasSize(10);
        assertThat(producers(1)).hasSize(37).contains(89L);
        assertThat(producers(2)).hasSize(33).contains(199L);
        assertThat(budget.usedBytes()).isLessThan(budget.limitBytes());
        assertThat(budget.limitedCount()).isEqualTo(220);
    }

    @Test
    void prefersProducersWhoseRetriesHaveEnded() {
        sendOnce(0, 0, 25);
        nowMs.addAndGet(ProducerBudget.RETRIES_END_MS);
        sendOnce(1, 0, 70);
        tick(3);

        assertThat(producers(0)).isEmpty();
        assertThat(producers(1)).hasSize(70);
        assertThat(budget.limitedCount()).isZero();
    }

    @Test
    void keepsActiveProducersAndOpenTransactionsAndLetsEvictedProducersContinue() {
        sim.append(log(0), Batches.transactional(1, 0, "open"));
        send(0, 2, 0);
        for (int round = 0; round < 10; round++) {
            send(0, 3, round);
            sendOnce(0, 100 + 30 * round, 30);
            tick(1);
        }

        assertThat(producers(0)).contains(1L, 3L).doesNotContain(2L);
        assertThat(log(0).firstUnstableOffset()).hasValue(0);
        assertThat(send(0, 3, 9)).isInstanceOf(AppendOutcome.Duplicate.class);
        assertThat(send(0, 2, 1)).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void boundsFollowersAndRecoveryWithoutRefusing() throws IOException {
        for (int log = 0; log < 4; log++) {
            for (int id = 0; id < ENTRIES; id++) {
                var batch = Batches.idempotent(id, 0, 0, 1, "v").putLong(0, id);
                assertThat(sim.append(log(log), batch, Origin.REPLICATION)).isInstanceOf(AppendOutcome.Appended.class);
            }
        }
        assertThat(producers(3)).hasSize(ENTRIES / 4);

        sim.kill();
        tick(1);

        assertThat(List.of(producers(0), producers(1), producers(2), producers(3)))
                .map(List::size)
                .containsExactly(100, 50, 33, 25);
        assertThat(send(3, ENTRIES - 1, 0)).isInstanceOf(AppendOutcome.Duplicate.class);
    }
}
