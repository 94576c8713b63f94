package io.millrace.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FetchRequests;
import io.millrace.broker.api.fetch.FetchHandler;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.protocol.TransactionMarker;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.TransactionVerificationState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Responses of Fetch, ListOffsets and DescribeProducers for partitions with transactions. */
class TransactionReadsTest {
    private static final byte READ_COMMITTED = 1;
    private static final long PRODUCER = 7;

    private BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.create("t", 1);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    /** Appends a record of a verified transaction. */
    private void send(int sequence, String value) throws Exception {
        var partition = broker.partition("t", 0);
        var verification = partition.log().get().verifications().begin(PRODUCER, (short) 0, sequence, false);
        ByteBuffer batch = BrokerFixture.copy(MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        PRODUCER,
                        (short) 0,
                        sequence,
                        new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)))
                .buffer());
        CompletableFuture<Errors> appended = new CompletableFuture<>();
        partition.append(new PartitionAppend(batch, Origin.CLIENT, PartitionAppend.ACKS_ALL) {
            @Override
            public TransactionVerificationState transaction() {
                return verification == null
                        ? TransactionVerificationState.NONE
                        : TransactionVerificationState.verified(verification);
            }

            @Override
            protected void bufferFree() {
                // The buffer is on the heap.
            }

            @Override
            protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
                appended.complete(error);
            }
        });
        assertThat(appended.get(60, TimeUnit.SECONDS)).isEqualTo(Errors.NONE);
    }

    private void end(boolean commit) throws Exception {
        assertThat(broker.partition("t", 0)
                        .endTransaction(
                                PRODUCER,
                                (short) 0,
                                new TransactionMarker(commit, 3),
                                TransactionVerificationState.NONE)
                        .get(60, TimeUnit.SECONDS))
                .isEqualTo(Errors.NONE);
    }

    private FetchHandler fetchHandler() {
        return new FetchHandler(
                broker.replication,
                new FetchSessions(10, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                broker.cluster.metadata::image,
                50 << 20);
    }

    private PartitionData fetchCommitted(long offset) throws Exception {
        return FetchRequests.only(broker.send(
                fetchHandler(),
                12,
                FetchRequests.of("t", 0, offset).setIsolationLevel(READ_COMMITTED),
                FetchResponseData.class));
    }

    private long latest(byte isolation) throws Exception {
        ListOffsetsTopic topic = new ListOffsetsTopic().setName("t");
        topic.partitions().add(new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(-1));
        ListOffsetsRequestData request =
                new ListOffsetsRequestData().setReplicaId(-1).setIsolationLevel(isolation);
        request.topics().add(topic);
        return broker.send(new ListOffsetsHandler(broker.replicas), 7, request, ListOffsetsResponseData.class)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .offset();
    }

    @Test
    void readCommittedStopsAtTheFirstOpenTransaction() throws Exception {
        broker.produce("t", 0, "before");
        send(0, "a");
        broker.produce("t", 0, "behind");

        PartitionData result = fetchCommitted(0);

        assertThat(result.highWatermark()).isEqualTo(3);
        assertThat(result.lastStableOffset()).isEqualTo(1);
        assertThat(BrokerFixture.values(result.records())).containsExactly("before");
        assertThat(latest(READ_COMMITTED)).isEqualTo(1);
        assertThat(latest((byte) 0)).isEqualTo(3);
    }

    @Test
    void readCommittedReturnsAbortedTransactions() throws Exception {
        send(0, "a");
        end(false);
        send(1, "b");
        end(true);

        PartitionData result = fetchCommitted(0);

        assertThat(result.lastStableOffset()).isEqualTo(4);
        assertThat(result.abortedTransactions())
                .containsExactly(
                        new AbortedTransaction().setProducerId(PRODUCER).setFirstOffset(0));
        assertThat(BrokerFixture.values(result.records())).contains("a", "b");
        assertThat(fetchCommitted(2).abortedTransactions()).isEmpty();
    }

    @Test
    void readCommittedFetchWaitsForTheEndOfTheTransaction() throws Exception {
        send(0, "a");
        var pending = broker.sendAsync(
                fetchHandler(),
                12,
                FetchRequests.of("t", 0, 0).setIsolationLevel(READ_COMMITTED).setMaxWaitMs(600_000));
        send(1, "b");
        assertThat(pending).isNotDone();

        end(true);

        PartitionData result =
                FetchRequests.only((FetchResponseData) Objects.requireNonNull(pending.get(60, TimeUnit.SECONDS)));
        assertThat(BrokerFixture.values(result.records())).contains("a", "b");
    }

    @Test
    void describesProducersWithTheirTransactions() throws Exception {
        broker.produce("t", 0, "before");
        send(0, "a");

        var request = new DescribeProducersRequestData();
        request.topics().add(new TopicRequest().setName("t").setPartitionIndexes(List.of(0, 1)));
        var partitions = broker.send(
                        new DescribeProducersHandler(broker.replicas), 0, request, DescribeProducersResponseData.class)
                .topics()
                .getFirst()
                .partitions();

        var producer = partitions.getFirst().activeProducers().getFirst();
        assertThat(producer.producerId()).isEqualTo(PRODUCER);
        assertThat(producer.lastSequence()).isZero();
        assertThat(producer.coordinatorEpoch()).isEqualTo(-1);
        assertThat(producer.currentTxnStartOffset()).isEqualTo(1);
        assertThat(partitions.getLast().errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }
}
