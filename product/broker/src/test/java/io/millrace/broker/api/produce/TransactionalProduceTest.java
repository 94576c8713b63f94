package io.millrace.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FakeTransactionCoordinators.PendingRequest;
import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.verification.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Produces batches of transactions. The test plays the transaction coordinator. */
class TransactionalProduceTest {
    private static final long PRODUCER = 7;
    private static final int VERIFY_VERSION = 11;
    private static final int ADD_VERSION = 12;

    private BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.create("t", 3);
        broker.create(Topic.TRANSACTION_STATE_TOPIC_NAME, 1);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private CompletableFuture<@Nullable ApiMessage> send(int version, int partition, int sequence) {
        return send("tx", version, partition, sequence);
    }

    private CompletableFuture<@Nullable ApiMessage> send(
            String transactionalId, int version, int partition, int sequence) {
        return broker.sendAsync(
                broker.produceHandler(),
                version,
                BrokerFixture.produceRequest("t", partition, batch(sequence)).setTransactionalId(transactionalId));
    }

    private static ByteBuffer batch(int sequence) {
        return BrokerFixture.copy(MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        PRODUCER,
                        (short) 0,
                        sequence,
                        new SimpleRecord(("r" + sequence).getBytes(StandardCharsets.UTF_8)))
                .buffer());
    }

    private static Errors error(CompletableFuture<@Nullable ApiMessage> result) throws Exception {
        var response = (ProduceResponseData) Objects.requireNonNull(result.get(60, TimeUnit.SECONDS));
        return Errors.forCode(BrokerFixture.partitionResponse(response).errorCode());
    }

    private void end() throws Exception {
        assertThat(broker.partition("t", 0)
                        .endTransaction(
                                PRODUCER, (short) 0, new TransactionMarker(true, 3), TransactionVerificationState.NONE)
                        .get(60, TimeUnit.SECONDS))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void verifiesOnlyTheFirstBatchOfATransaction() throws Exception {
        var first = send(VERIFY_VERSION, 0, 0);
        PendingRequest request = broker.coordinators.next();
        assertThat(request.transaction().transactionalId()).isEqualTo("tx");
        assertThat(request.transaction().producerId()).isEqualTo(PRODUCER);
        assertThat(request.transaction().verifyOnly()).isTrue();
        assertThat(first).isNotDone();
        request.respond(Errors.NONE);
        assertThat(error(first)).isEqualTo(Errors.NONE);

        assertThat(error(send(VERIFY_VERSION, 0, 1))).isEqualTo(Errors.NONE);
        end();
        assertThat(broker.coordinators.isEmpty()).isTrue();

        var next = send(VERIFY_VERSION, 0, 2);
        broker.coordinators.next().respond(Errors.NONE);
        assertThat(error(next)).isEqualTo(Errors.NONE);
    }

    @Test
    void addsPartitionForClientsOfTransactionVersion2() throws Exception {
        var first = send(ADD_VERSION, 0, 0);
        PendingRequest request = broker.coordinators.next();

        assertThat(request.transaction().verifyOnly()).isFalse();
        request.respond(Errors.NONE);
        assertThat(error(first)).isEqualTo(Errors.NONE);
    }

    @Test
    void keepsTheOrderOfBatchesThatWaitForVerification() throws Exception {
        var results = IntStream.range(0, 20)
                .mapToObj(sequence -> send(VERIFY_VERSION, 0, sequence))
                .toList();
        broker.coordinators.next().respond(Errors.NONE);

        for (var result : results) {
            assertThat(error(result)).isEqualTo(Errors.NONE);
        }
        assertThat(broker.coordinators.isEmpty()).isTrue();
    }

    @Test
    void sendsChecksTogetherThatArriveDuringARequest() throws Exception {
        var results = new ArrayList<>(List.of(send(VERIFY_VERSION, 0, 0)));
        PendingRequest request = broker.coordinators.next();
        results.add(send(VERIFY_VERSION, 1, 0));
        results.add(send(VERIFY_VERSION, 2, 0));
        CompletableFuture.runAsync(() -> {}, broker.eventLoop).get(60, TimeUnit.SECONDS);
        request.respond(Errors.NONE);

        PendingRequest next = broker.coordinators.next();
        assertThat(next.transaction().topics().stream()
                        .flatMap((AddPartitionsToTxnTopic topic) -> topic.partitions().stream()))
                .containsExactly(1, 2);
        next.respond(Errors.NONE);
        for (var result : results) {
            assertThat(error(result)).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void failsQueuedChecksIfTheCoordinatorIsUnreachable() throws Exception {
        var results = IntStream.range(0, 3)
                .mapToObj(partition -> send(VERIFY_VERSION, partition, 0))
                .toList();
        PendingRequest request = broker.coordinators.next();
        CompletableFuture.runAsync(() -> {}, broker.eventLoop).get(60, TimeUnit.SECONDS);
        request.responseFuture().completeExceptionally(new IOException("Connection refused"));

        for (var result : results) {
            assertThat(error(result)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        }
        assertThat(broker.coordinators.isEmpty()).isTrue();
    }

    @Test
    void verifiesAgainIfTheTransactionEndedMeanwhile() throws Exception {
        var result = send(VERIFY_VERSION, 0, 0);
        PendingRequest request = broker.coordinators.next();
        end();
        request.respond(Errors.NONE);
        // The first verification was for a transaction that has ended, so there is a second one.
        broker.coordinators.next().respond(Errors.TRANSACTION_ABORTABLE);

        assertThat(error(result)).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(broker.partition("t", 0).highWatermark().offset()).isEqualTo(1);
    }

    @Test
    void retriesWhileThePreviousTransactionIsEnding() throws Exception {
        var first = send(ADD_VERSION, 0, 0);
        broker.coordinators.next().respond(Errors.CONCURRENT_TRANSACTIONS);
        broker.coordinators.next().respond(Errors.CONCURRENT_TRANSACTIONS);
        broker.coordinators.next().respond(Errors.NONE);

        assertThat(error(first)).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "TRANSACTION_ABORTABLE, 10, INVALID_TXN_STATE",
        "TRANSACTION_ABORTABLE, 11, TRANSACTION_ABORTABLE",
        "PRODUCER_FENCED, 11, INVALID_PRODUCER_EPOCH",
        "INVALID_PRODUCER_ID_MAPPING, 12, INVALID_PRODUCER_ID_MAPPING",
        "NOT_COORDINATOR, 12, NOT_ENOUGH_REPLICAS",
        "CONCURRENT_TRANSACTIONS, 11, NOT_ENOUGH_REPLICAS"
    })
    void translatesCoordinatorErrorsForTheClientVersion(Errors coordinatorError, int version, Errors clientError)
            throws Exception {
        var first = send(version, 0, 0);
        broker.coordinators.next().respond(coordinatorError);

        assertThat(error(first)).isEqualTo(clientError);
    }

    @Test
    void rejectsTransactionalBatchWithoutTransactionalId() throws Exception {
        assertThat(error(broker.sendAsync(
                        broker.produceHandler(), VERIFY_VERSION, BrokerFixture.produceRequest("t", 0, batch(0)))))
                .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(broker.coordinators.isEmpty()).isTrue();
    }

    @Test
    void rejectsTransactionalIdThatIsTooLongForARequest() throws Exception {
        assertThat(error(send("\uFFFD".repeat(11_000), VERIFY_VERSION, 0, 0))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(broker.coordinators.isEmpty()).isTrue();
    }

    @Test
    void sendsLaterChecksAfterAFailureToSend() throws Exception {
        broker.coordinators.throwOnce();
        assertThat(error(send(VERIFY_VERSION, 0, 0))).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

        var next = send(VERIFY_VERSION, 1, 0);
        broker.coordinators.next().respond(Errors.NONE);

        assertThat(error(next)).isEqualTo(Errors.NONE);
    }

    private CompletableFuture<@Nullable ApiMessage> sendToReplicated() {
        return broker.sendAsync(
                broker.produceHandler(),
                VERIFY_VERSION,
                BrokerFixture.produceRequest("replicated", 0, batch(0)).setTransactionalId("tx"));
    }

    private void replicate(int leader, int follower) throws Exception {
        broker.cluster.register(1, false, TestCluster.LISTENER);
        broker.cluster.create("replicated", List.of(List.of(leader, follower)), Map.of());
        broker.partition("replicated", 0).log().get(60, TimeUnit.SECONDS);
    }

    private @Nullable Verification pendingVerification() throws Exception {
        return broker.partition("replicated", 0)
                .log()
                .get(60, TimeUnit.SECONDS)
                .verifications()
                .pending(PRODUCER);
    }

    @Test
    void startsNoVerificationOnAFollower() throws Exception {
        replicate(1, 0);

        assertThat(error(sendToReplicated())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        assertThat(pendingVerification()).isNull();
    }

    @Test
    void cancelsVerificationWhenLeadershipIsLost() throws Exception {
        replicate(0, 1);
        var results = sendToReplicated();
        PendingRequest request = broker.coordinators.next();
        assertThat(pendingVerification()).isNotNull();
        long epoch = Objects.requireNonNull(
                        broker.cluster.metadata.image().brokers().get(0))
                .epoch();
        broker.cluster.apply(new ChangeBrokerState(0, epoch, BrokerState.FENCED));
        request.respond(Errors.NONE);

        assertThat(error(results)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(pendingVerification()).isNull();
    }
}
