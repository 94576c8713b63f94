package io.millrace.broker.verification;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.groups.InternalTopicLog;
import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.shard.GroupCoordinatorService;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.RecordImport;
import io.millrace.replication.partition.Partition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test provides the open transaction, the transaction coordinator and the time. */
class HangingTransactionAborterTest {
    private static final long PRODUCER = 7;
    private static final long TRANSACTION_MS_MAX = 60_000;
    private static final long HANGING_MS = 3 * TRANSACTION_MS_MAX;

    private BrokerFixture broker;
    private CoordinatorThreads threads;
    private GroupCoordinator groups;
    private HangingTransactionAborter aborter;
    private boolean isKnown;
    private boolean isLoading;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        broker = new BrokerFixture(directory);
        threads = new CoordinatorThreads(1);
        groups = GroupCoordinatorService.create(
                GroupConfig.DEFAULTS,
                threads.environment(new InternalTopicLog(Topic.GROUP_METADATA_TOPIC_NAME, broker.replicas, 1 << 16)),
                () -> UUID.randomUUID().toString(),
                GroupContextSource.EMPTY,
                _ -> CompletableFuture.completedFuture(ShareStateResult.DONE));
        aborter = new HangingTransactionAborter(
                broker.replicas,
                broker.cluster.metadata,
                new Coordinator(),
                new LocalMarkerWriter(groups),
                TRANSACTION_MS_MAX);
        broker.create("t", 1);
        broker.create(Topic.TRANSACTION_STATE_TOPIC_NAME, 1);
        produce("t", 0);
    }

    @AfterEach
    void close() {
        groups.close();
        threads.close();
        broker.close();
    }

    private final class Coordinator implements BrokerRequests {
        @Override
        public <T extends ApiMessage> CompletableFuture<T> send(
                int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
            if (response instanceof ListTransactionsResponseData list) {
                list.setErrorCode((isLoading ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NONE).code());
                if (isKnown) {
                    list.transactionStates()
                            .add(new TransactionState().setTransactionalId("tx").setProducerId(PRODUCER));
                }
            } else if (response instanceof DescribeTransactionsResponseData described) {
                var transaction = new DescribeTransactionsResponseData.TransactionState()
                        .setTransactionalId("tx")
                        .setProducerId(PRODUCER);
                transaction.topics().add(new TopicData().setTopic("t").setPartitions(List.of(0)));
                described.transactionStates().add(transaction);
            } else {
                return CompletableFuture.failedFuture(new IOException("Unexpected request: " + key));
            }
            return CompletableFuture.completedFuture(response);
        }
    }

    private void produce(String topic, int sequence) throws Exception {
        ByteBuffer batch = BrokerFixture.copy(MemoryRecords.withTransactionalRecords(
                        Compression.NONE, PRODUCER, (short) 0, sequence, new SimpleRecord(new byte[1]))
                .buffer());
        var produced = broker.sendAsync(
                broker.produceHandler(),
                11,
                BrokerFixture.produceRequest(topic, 0, batch).setTransactionalId("tx"));
        if (sequence == 0) {
            broker.coordinators.next().respond(Errors.NONE);
        }
        var response = (ProduceResponseData) Objects.requireNonNull(produced.get(60, TimeUnit.SECONDS));
        assertThat(BrokerFixture.partitionResponse(response).errorCode()).isZero();
    }

    /** Consumers of committed records still wait for the end of the transaction. */
    private boolean isOpen() {
        Partition partition = broker.partition("t", 0);
        return partition.limit(IsolationLevel.READ_COMMITTED).offset()
                < partition.highWatermark().offset();
    }

    private void checkTwice(long afterMs) throws Exception {
        aborter.check(System.currentTimeMillis() + afterMs);
        aborter.check(System.currentTimeMillis() + afterMs);
    }

    @Test
    void abortsTransactionsThatNoCoordinatorKnowsInTwoChecks() throws Exception {
        aborter.check(System.currentTimeMillis() + HANGING_MS);
        assertThat(isOpen()).isTrue();
        aborter.check(System.currentTimeMillis() + HANGING_MS);

        assertThat(isOpen()).isFalse();
        assertThat(aborter.abortedCount()).isEqualTo(1);
    }

    @Test
    void abortsOtherTransactionsIfALogIsDeletedDuringTheCheck() throws Exception {
        broker.create("deleted", 1);
        produce("deleted", 0);
        broker.delete(Objects.requireNonNull(broker.partition("deleted", 0).logIfOpen()));

        checkTwice(HANGING_MS);

        assertThat(isOpen()).isFalse();
        assertThat(aborter.abortedCount()).isEqualTo(1);
    }

    @Test
    void keepsTransactionsThatMayStillBeActive() throws Exception {
        checkTwice(TRANSACTION_MS_MAX);

        assertThat(isOpen()).isTrue();
    }

    @Test
    void keepsImportedTransactions() throws Exception {
        ByteBuffer batch = BrokerFixture.copy(MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        RecordImport.importedProducerId(PRODUCER),
                        (short) 0,
                        0,
                        new SimpleRecord(new byte[1]))
                .buffer());
        var request = BrokerFixture.produceRequest("t", 0, batch.putLong(0, 1)).setAcks(RecordImport.ACKS);
        broker.send(broker.produceHandler(), 11, request, ProduceResponseData.class);

        checkTwice(HANGING_MS);

        assertThat(aborter.abortedCount()).isEqualTo(1);
        assertThat(isOpen()).isTrue();
    }

    @Test
    void keepsTransactionsThatACoordinatorKnows() throws Exception {
        isKnown = true;
        checkTwice(HANGING_MS);

        assertThat(isOpen()).isTrue();
    }

    @Test
    void abortsNothingWhileACoordinatorIsLoading() throws Exception {
        isLoading = true;
        checkTwice(HANGING_MS);
        assertThat(isOpen()).isTrue();

        isLoading = false;
        checkTwice(HANGING_MS);
        assertThat(isOpen()).isFalse();
    }

    @Test
    void keepsTransactionsWhoseProducerBecomesActiveAgain() throws Exception {
        aborter.check(System.currentTimeMillis() + HANGING_MS);
        produce("t", 1);
        aborter.check(System.currentTimeMillis() + HANGING_MS);

        assertThat(isOpen()).isTrue();
        assertThat(aborter.abortedCount()).isZero();
    }
}
