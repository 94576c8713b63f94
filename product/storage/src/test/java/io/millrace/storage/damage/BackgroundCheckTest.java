package io.millrace.storage.damage;

import static io.millrace.storage.damage.DamagedStore.BATCH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.storage.Batches;
import io.millrace.storage.CheckConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundCheckTest {
    /** One small segment a second. */
    private static final CheckConfig SLOW = new CheckConfig(600_000, 130 << 10);

    private final DamagedStore store = new DamagedStore();
    private final SimStore sim = store.sim();

    BackgroundCheckTest() throws IOException {}

    @Test
    void opensOnlyTheLogsWithDamage() throws Exception {
        PartitionLog intact = store.fill(0, 20);
        PartitionLog damaged = store.fill(1, 20);
        sim.restart();
        store.flip(damaged, 11, 100, 0);
        store.checks().reconfigure(SLOW);

        store.passSeconds(29);
        assertThat(store.checks().checkedBytes()).isZero();
        store.passSeconds(20);

        assertThat(store.checks().damage()).containsOnlyKeys(damaged.partition());
        assertThat(sim.store().opened(intact.partition())).isEmpty();
        assertThat(store.checks().lastPassMs()).isPresent();
    }

    @Test
    void keepsItsRateAndItsIntervalAndContinuesAfterARestart() throws Exception {
        store.fill(0, 80);
        store.fill(1, 80);
        store.checks().reconfigure(SLOW);
        store.passSeconds(29 + 13);
        long first = store.checks().checkedBytes();
        assertThat(first).isBetween(13L * 8 * BATCH_BYTES, 14L * 8 * BATCH_BYTES);

        sim.restart();
        store.checks().reconfigure(SLOW);
        store.passSeconds(100);
        assertThat(first + store.checks().checkedBytes()).isEqualTo(160L * BATCH_BYTES);

        sim.restart();
        store.checks().reconfigure(SLOW);
        store.passSeconds(400);
        assertThat(store.checks().checkedBytes()).isZero();
        store.passSeconds(200);
        assertThat(store.checks().checkedBytes()).isEqualTo(160L * BATCH_BYTES);
    }

    @Test
    void stopsWhenItIsTurnedOff() {
        store.fill(0, 80);
        store.checks().reconfigure(SLOW);
        store.passSeconds(32);
        long bytes = store.checks().checkedBytes();

        store.checks().reconfigure(new CheckConfig(-1, SLOW.bytesPerSecond()));
        store.passSeconds(20);

        assertThat(store.checks().checkedBytes()).isPositive().isEqualTo(bytes);
    }

    @Test
    void limitsRequestedPassesAndEndsAbandonedOnes() {
        store.fill(0, 80);
        for (int id = 0; id < 4; id++) {
            assertThat(store.checks().verify(id, Optional.of("t"), 1).isFinished())
                    .isFalse();
        }
        assertThatThrownBy(() -> store.checks().verify(4, Optional.empty(), 1))
                .isInstanceOf(PolicyViolationException.class);

        store.passSeconds(60);

        assertThat(store.checks().verify(4, Optional.of("other"), 1).logs()).isZero();
    }

    @Test
    void readsRealFilesPastThePageCache(@TempDir Path directory) throws Exception {
        try (TestStore real = new TestStore(directory)) {
            PartitionLog log = real.log(TestConfigs.segmentBytes(700_000));
            for (int i = 0; i < 10; i++) {
                TestStore.append(log, Batches.sized(i, 150_001));
            }
            try (FileChannel file =
                    FileChannel.open(SimStore.file(log, 4, SegmentName.LOG), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[] {1, 2}), 600_000);
            }
            CompletableFuture<TopicIdPartition> changed = new CompletableFuture<>();
            real.store().checks().onChange(changed::complete);

            real.store().checks().reconfigure(new CheckConfig(0, 1 << 30));

            changed.get(1, TimeUnit.MINUTES);
            assertThat(DamagedStore.offsets(log.damage())).containsExactly("7-7");
        }
    }
}
