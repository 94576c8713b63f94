package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.Batches;
import io.millrace.storage.producer.ProducerCheckResult.Duplicate;
import io.millrace.storage.producer.ProducerCheckResult.Refused;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A producer has five batches in flight to a slow leader. They are replicated, and the producer goes on with the new leader. */
class FormerLeaderRetriesTest {
    private final ProducerStates producers = new ProducerStates(10);

    FormerLeaderRetriesTest() {
        IntStream.range(0, 6).forEach(sequence -> append(0, sequence, 0, 0));
        IntStream.range(6, 30).forEach(sequence -> append(0, sequence, 1, 1_000));
    }

    private static ByteBuffer batch(int producerEpoch, int sequence) {
        return Batches.idempotent(7, producerEpoch, sequence, 1, "v");
    }

    private void append(int producerEpoch, int sequence, int leaderEpoch, long nowMs) {
        ByteBuffer batch = batch(producerEpoch, sequence);
        RecordBatchFormat.assign(batch, 0, sequence, leaderEpoch);
        producers.apply(batch, 0, nowMs);
        producers.confirmChanges();
    }

    private ProducerCheckResult send(int producerEpoch, int sequence) {
        return producers.check(batch(producerEpoch, sequence), 0, null, null, true);
    }

    @Test
    void recognisesTheRetriesOfTheLastFiveBatchesOfTheFormerLeader() {
        for (int sequence = 1; sequence <= 5; sequence++) {
            assertThat(send(0, sequence)).isEqualTo(new Duplicate(sequence, sequence, 1));
        }
        assertThat(send(0, 0)).isInstanceOf(Refused.class);
        assertThat(send(0, 6)).isInstanceOf(Refused.class);
    }

    @Test
    void forgetsThemAfterTheDeliveryTimeout() {
        append(0, 30, 1, 1_001 + ProducerState.FORMER_LEADER_KEPT_MS);

        assertThat(send(0, 5)).isInstanceOf(Refused.class);
    }

    @Test
    void appendsTheSameSequenceOfANewProducerEpoch() {
        append(1, 0, 1, 2_000);

        assertThat(send(1, 1)).isInstanceOf(ProducerCheckResult.Accepted.class);
    }
}
