package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FetchRequests;
import io.millrace.broker.api.TestCluster;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fetches whose minimum is more than a response can hold in whole batches of one segment. They may wait longer than a test does. */
class FetchMinBytesTest {
    private static final int VERSION = 12;
    private static final String VALUE = "x".repeat(1000);
    private static final int BATCH_BYTES = BrokerFixture.batch(VALUE).remaining();
    /** Ends in the middle of the third batch. */
    private static final int LIMIT_BYTES = 5 * BATCH_BYTES / 2;

    private static final Map<String, String> TWO_BATCHES_IN_A_SEGMENT =
            Map.of("segment.bytes", Integer.toString(LIMIT_BYTES));

    enum Reader {
        READ_UNCOMMITTED,
        READ_COMMITTED,
        FOLLOWER
    }

    private BrokerFixture broker;
    private FetchHandler handler;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.cluster.register(1, false, TestCluster.LISTENER);
        handler = new FetchHandler(
                broker.replication,
                new FetchSessions(10, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                broker.cluster.metadata::image,
                50 << 20);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource
    void backlogDoesNotWaitIfTheLimitOfThePartitionEndsWithinABatch(Reader reader) throws Exception {
        create("t", reader, Map.of());
        produce("t", 10);
        FetchRequestData request = request(reader, 0, LIMIT_BYTES);
        FetchRequests.only(request).setPartitionMaxBytes(LIMIT_BYTES);

        assertThat(batches(send(request))).containsExactly(2);
    }

    @ParameterizedTest
    @EnumSource
    void backlogDoesNotWaitIfTheLimitOfTheResponseEndsWithinABatch(Reader reader) throws Exception {
        create("t", reader, Map.of());
        produce("t", 10);

        assertThat(batches(send(request(reader, 0, LIMIT_BYTES).setMaxBytes(LIMIT_BYTES))))
                .containsExactly(2);
    }

    @ParameterizedTest
    @EnumSource
    void backlogInAnOlderSegmentDoesNotWait(Reader reader) throws Exception {
        create("t", reader, TWO_BATCHES_IN_A_SEGMENT);
        produce("t", 3);

        assertThat(batches(send(request(reader, 0, 10 << 20)))).containsExactly(2);
    }

    @Test
    void partitionWhoseFirstBatchDoesNotFitCountsTowardsTheMinimum() throws Exception {
        create("t", Reader.READ_UNCOMMITTED, Map.of());
        create("u", Reader.READ_UNCOMMITTED, Map.of());
        produce("t", 2);
        produce("u", 1);
        FetchRequestData request = request(Reader.READ_UNCOMMITTED, 0, LIMIT_BYTES);

        assertThat(batches(send(FetchRequests.add(request, "u", 0, 0).setMaxBytes(LIMIT_BYTES))))
                .containsExactly(2, 0);
    }

    @Test
    void backlogCountsOnlyUpToTheLimitOfItsPartition() throws Exception {
        create("t", Reader.READ_UNCOMMITTED, Map.of());
        create("u", Reader.READ_UNCOMMITTED, Map.of());
        produce("t", 10);
        FetchRequestData request = request(Reader.READ_UNCOMMITTED, 0, LIMIT_BYTES + BATCH_BYTES);
        FetchRequests.only(request).setPartitionMaxBytes(LIMIT_BYTES);

        var response = sendAndLetWait(FetchRequests.add(request, "u", 0, 0));
        produce("u", 1);

        assertThat(batches(response)).containsExactly(2, 1);
    }

    @Test
    void newSegmentEndsAWaitForMoreThanTheLimitOfThePartition() throws Exception {
        create("t", Reader.READ_UNCOMMITTED, TWO_BATCHES_IN_A_SEGMENT);
        produce("t", 2);

        var response = sendAndLetWait(request(Reader.READ_UNCOMMITTED, 2, 10 << 20));
        produce("t", 1);

        assertThat(batches(response)).containsExactly(1);
    }

    private void create(String topic, Reader reader, Map<String, String> configs) {
        broker.cluster.create(topic, List.of(reader == Reader.FOLLOWER ? List.of(0, 1) : List.of(0)), configs);
    }

    private void produce(String topic, int batches) throws Exception {
        for (int i = 0; i < batches; i++) {
            var request = BrokerFixture.produceRequest(topic, 0, BrokerFixture.batch(VALUE));
            var response = broker.send(
                    broker.produceHandler(), VERSION, request.setAcks((short) 1), ProduceResponseData.class);
            assertThat(BrokerFixture.partitionResponse(response).errorCode()).isZero();
        }
    }

    private FetchRequestData request(Reader reader, long offset, int minBytes) {
        FetchRequestData request = FetchRequests.of("t", 0, offset)
                .setMinBytes(minBytes)
                .setMaxWaitMs(600_000)
                .setIsolationLevel((byte) (reader == Reader.READ_COMMITTED ? 1 : 0))
                .setReplicaId(reader == Reader.FOLLOWER ? 1 : -1);
        FetchRequests.only(request)
                .setCurrentLeaderEpoch(broker.partition("t", 0).leaderEpoch());
        return request;
    }

    private CompletableFuture<@Nullable ApiMessage> send(FetchRequestData request) {
        return broker.sendAsync(handler, VERSION, request);
    }

    private CompletableFuture<@Nullable ApiMessage> sendAndLetWait(FetchRequestData request) throws Exception {
        var response = send(request);
        broker.eventLoop.submit(() -> {}).get();
        assertThat(response).isNotDone();
        return response;
    }

    /** The number of batches for each partition. */
    private static List<Integer> batches(CompletableFuture<@Nullable ApiMessage> result) throws Exception {
        FetchResponseData response = (FetchResponseData) result.get(60, TimeUnit.SECONDS);
        List<Integer> counts = new ArrayList<>();
        for (var topic : response.responses()) {
            counts.add(BrokerFixture.values(topic.partitions().getFirst().records())
                    .size());
        }
        return counts;
    }
}
