package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.wire.EncodedProduce;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchRunTest {
    private static final long SECOND = 1_000_000_000;

    private static BatchRun run(int batchBytes, long batchesMax) {
        return new BatchRun(
                new BatchRun.Plan(1, 10, batchBytes, Duration.ofSeconds(3), Duration.ofSeconds(10), batchesMax));
    }

    private static void write(BatchRun run, long offset, int sentSecond, int acknowledgedSecond) {
        assertThat(run.trySend(0, sentSecond * SECOND)).isTrue();
        run.acknowledged(new BatchRun.Sent(0, sentSecond * SECOND, 0), offset, acknowledgedSecond * SECOND);
    }

    @Test
    void countsFromTheEndOfTheWarmUpToTheLastAcknowledgement() {
        BatchRun run = run(1_000, 100);
        write(run, 0, 100, 101);
        write(run, 10, 103, 104);
        run.trySend(0, 105 * SECOND);
        write(run, 20, 112, 115);

        assertThat(run.trySend(0, 115 * SECOND)).isFalse();
        BatchRun.Result result = run.result();
        assertThat(result.acknowledgedNanos().getTotalCount()).isEqualTo(2);
        assertThat(result.seconds()).isEqualTo(12);
        assertThat(result.unacknowledgedBatches()).isEqualTo(1);
        assertThat(result.longestPauseNanos()).isEqualTo(11 * SECOND);
    }

    @Test
    void countsAnOutageAtTheEnd() {
        BatchRun run = run(1_000, 100);
        write(run, 0, 0, 1);
        write(run, 10, 3, 4);

        assertThat(run.hasEnded(20 * SECOND)).isTrue();
        assertThat(run.result().seconds()).isEqualTo(10);
    }

    @Test
    void waitsForReadersThatAreFarBehind() {
        BatchRun run = run(128 << 20, 100);
        write(run, 0, 0, 0);
        write(run, 10, 0, 0);

        assertThat(run.trySend(0, 0)).isFalse();
        assertThat(run.hasEnded(0)).isFalse();
    }

    @Test
    void staysCloseToThrottledReaders() {
        BatchRun run = run(1_000, 100);
        write(run, 0, 0, 0);

        run.readsThrottled();

        assertThat(run.trySend(0, 0)).isFalse();
    }

    @Test
    void findsAFlippedBit() {
        ByteBuffer batch = EncodedProduce.randomBatch(10, 100).buffer();
        batch.put(500, (byte) (batch.get(500) ^ 1));

        assertThatThrownBy(() -> run(1_000, 100).read(0, batch, 0)).hasMessageContaining("checksum");
    }

    @ParameterizedTest
    @CsvSource({"120, , 10", "120, 5, 5", "120, 50, 10", ", , 1000", ", 5000, 5000"})
    void leavesThreeQuartersOfTheFreeSpace(@Nullable Long freeMb, @Nullable Integer wantedMb, long allowedMb) {
        var free = freeMb == null ? OptionalLong.empty() : OptionalLong.of(freeMb * 1_000_000);

        assertThat(TopicSizeLimit.of(free, 3, wantedMb).bytes()).isEqualTo(allowedMb * 1_000_000);
    }

    @ParameterizedTest
    @CsvSource({
        "3.8, 0.5, 1, 900, CLIENT_CPU",
        "1.2, 0.9, 0.4, 900, CLIENT_THREAD",
        "1, 0.2, 0.95, 900, MACHINE_CPU",
        "1, 0.2, 0.3, 110, ROUND_TRIPS",
        "1, 0.2, 0.3, 900, CLUSTER"
    })
    void namesTheLimit(double cores, double thread, double machine, long usualLatency, Bottleneck expected) {
        var latencies = new Histogram(3);
        latencies.recordValue(100);
        latencies.recordValueWithCount(usualLatency, 10);

        assertThat(Bottleneck.of(new ClientCpu.Usage(cores, 4, thread, machine), latencies, 10, false))
                .isEqualTo(expected);
    }
}
