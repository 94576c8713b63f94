package io.millrace.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.BrokerState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnknownProducersTest {
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 1), 0, "t");
    private static final Errors RETRY = Errors.NOT_ENOUGH_REPLICAS;

    private final UnknownProducers producers = new UnknownProducers(10 * UnknownProducers.ENTRY_BYTES);

    private static ByteBuffer batch(long producerId, int sequence) {
        return BrokerFixture.copy(MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producerId, (short) 0, sequence, new SimpleRecord(new byte[1]))
                .buffer());
    }

    /** Sends batches to a partition that has the record of another producer. */
    private static List<Errors> produce(Path directory, int... sequences) throws Exception {
        try (var broker = new BrokerFixture(directory)) {
            broker.create("t", 1);
            broker.produce("t", 0, batch(8, 0));
            return produce(broker, broker.produceHandler(), sequences);
        }
    }

    private static List<Errors> produce(BrokerFixture broker, ApiHandler<ProduceRequestData> handler, int... sequences)
            throws Exception {
        List<Errors> errors = new ArrayList<>();
        for (int sequence : sequences) {
            var request = BrokerFixture.produceRequest("t", 0, batch(7, sequence));
            var response = broker.send(handler, 12, request, ProduceResponseData.class);
            errors.add(Errors.forCode(BrokerFixture.partitionResponse(response).errorCode()));
        }
        return errors;
    }

    private boolean isRefused(long producerId, int sequence, long nowNanos) {
        return producers
                .arrived(PARTITION, batch(producerId, sequence), nowNanos, nowNanos)
                .mayOvertake();
    }

    @Test
    void batchDoesNotOvertakeOneThatWasTooLarge(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerFixture(directory)) {
            broker.create("t", 1);
            var handler = broker.produceHandler();
            ByteBuffer large = BrokerFixture.copy(MemoryRecords.withIdempotentRecords(
                            Compression.NONE,
                            7,
                            (short) 0,
                            0,
                            new SimpleRecord(new byte[600_000]),
                            new SimpleRecord(new byte[600_000]))
                    .buffer());
            // The leader's election already gives a reason to refuse the first batch. It gives none for its retry.
            assertThat(produce(broker, handler, 2)).containsExactly(RETRY);

            var response =
                    broker.send(handler, 12, BrokerFixture.produceRequest("t", 0, large), ProduceResponseData.class);

            assertThat(BrokerFixture.partitionResponse(response).errorCode())
                    .isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
            assertThat(produce(broker, handler, 2, 0, 1, 2))
                    .containsExactly(RETRY, Errors.NONE, Errors.NONE, Errors.NONE);
        }
    }

    @Test
    void establishedLeaderDoubtsOnlyBatchesBehindOneThatItHasNotAppended() {
        long now = UnknownProducers.KEPT_NANOS;
        assertThat(producers.arrived(PARTITION, batch(7, 50), now, 0).mayOvertake())
                .isFalse();
        var second = producers.arrived(PARTITION, batch(7, 51), now, 0);
        assertThat(second.mayOvertake()).isTrue();

        producers.settled(second);

        assertThat(producers.arrived(PARTITION, batch(7, 52), now, 0).mayOvertake())
                .isFalse();
    }

    @Test
    void keepsOrderIfAnotherBrokerHasRefusedTheFirstBatch(@TempDir Path directory) throws Exception {
        assertThat(produce(directory, 1, 2, 0, 1, 2))
                .containsExactly(RETRY, RETRY, Errors.NONE, Errors.NONE, Errors.NONE);
    }

    @Test
    void acceptsRetryOfAProducerWhoseStateHasExpired(@TempDir Path directory) throws Exception {
        assertThat(produce(directory, 50, 51, 50, 51)).containsExactly(RETRY, RETRY, Errors.NONE, Errors.NONE);
    }

    @Test
    void newLeaderReportsNoGapBehindABatchThatItHasRefusedAsAFollower(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerFixture(directory)) {
            broker.cluster.register(1, false, TestCluster.LISTENER);
            broker.cluster.create("t", List.of(List.of(1, 0)), Map.of());
            broker.appendAsFollower("t", batch(7, 0));
            var handler = broker.produceHandler();
            assertThat(produce(broker, handler, 1)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);

            broker.cluster.changeState(1, BrokerState.FENCED);

            assertThat(produce(broker, handler, 2, 3, 1, 2, 3))
                    .containsExactly(RETRY, RETRY, Errors.NONE, Errors.NONE, Errors.NONE);
            assertThat(produce(broker, handler, 9, 9, 10)).containsOnly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    @Test
    void reportsTheGapBehindAnInvalidCompressedBatchAtOnce(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerFixture(directory)) {
            broker.cluster.create("t", List.of(List.of(0)), Map.of("message.timestamp.after.max.ms", "1000"));
            var handler = broker.produceHandler();
            assertThat(produce(broker, handler, 0)).containsExactly(Errors.NONE);
            ByteBuffer invalid = BrokerFixture.copy(MemoryRecords.withIdempotentRecords(
                            Compression.gzip().build(),
                            7,
                            (short) 0,
                            1,
                            new SimpleRecord(Long.MAX_VALUE / 2, new byte[1]))
                    .buffer());

            var response =
                    broker.send(handler, 12, BrokerFixture.produceRequest("t", 0, invalid), ProduceResponseData.class);

            assertThat(BrokerFixture.partitionResponse(response).errorCode())
                    .isEqualTo(Errors.INVALID_TIMESTAMP.code());
            assertThat(produce(broker, handler, 2, 3)).containsOnly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    @Test
    void refusesLaterBatchesWhileTheOldestFailsForOtherReasons() {
        for (int round = 0; round < 3; round++) {
            producers.arrived(PARTITION, batch(7, 0), 0, 0);
            assertThat(isRefused(7, 1, 0)).isTrue();
            assertThat(isRefused(7, 2, 0)).isTrue();
        }
        assertThat(isRefused(7, 1, 0))
                .as("the producer has given up its first batch")
                .isFalse();
    }

    @Test
    void keepsOrderWhenSequencesWrapAround() {
        assertThat(isRefused(7, Integer.MAX_VALUE, 0)).isTrue();
        assertThat(isRefused(7, 3, 0)).isTrue();
        assertThat(isRefused(7, Integer.MAX_VALUE, 0)).isFalse();
    }

    @Test
    void acceptsFurtherProducersUntilAbandonedEntriesHaveExpired() {
        for (int id = 1; id <= 10; id++) {
            assertThat(isRefused(id, 1, 0)).isTrue();
        }
        assertThat(isRefused(0, 1, 0)).isFalse();
        assertThat(isRefused(0, 1, UnknownProducers.KEPT_NANOS)).isTrue();
    }
}
