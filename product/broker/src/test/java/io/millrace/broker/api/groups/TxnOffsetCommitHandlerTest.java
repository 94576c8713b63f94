package io.millrace.broker.api.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FakeTransactionCoordinators.PendingRequest;
import io.millrace.broker.groups.GroupCoordinatorElections;
import io.millrace.broker.groups.InternalTopicLog;
import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.shard.GroupCoordinatorService;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits offsets in transactions on real logs. The test plays the transaction coordinator. */
class TxnOffsetCommitHandlerTest {
    private static final long PRODUCER = 7;
    private static final int LATEST = 6;

    private BrokerFixture broker;
    private CoordinatorThreads threads;
    private GroupCoordinator groups;
    private TxnOffsetCommitHandler handler;
    private Uuid topicId;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        threads = new CoordinatorThreads(1);
        InternalTopicLog log = new InternalTopicLog(Topic.GROUP_METADATA_TOPIC_NAME, broker.replicas, 1 << 16);
        groups = GroupCoordinatorService.create(
                GroupConfig.DEFAULTS,
                threads.environment(log),
                () -> UUID.randomUUID().toString(),
                GroupContextSource.EMPTY,
                _ -> CompletableFuture.completedFuture(ShareStateResult.DONE));
        broker.cluster.metadata.subscribe(new GroupCoordinatorElections(0, groups));
        handler = new TxnOffsetCommitHandler(broker.cluster.metadata, broker.replicas, groups, broker.verifier);
        topicId = broker.create("t", 1);
        broker.create(Topic.TRANSACTION_STATE_TOPIC_NAME, 1);
        broker.create(Topic.GROUP_METADATA_TOPIC_NAME, 1);
        awaitLoaded();
    }

    @AfterEach
    void close() {
        groups.close();
        threads.close();
        broker.close();
    }

    private static TxnOffsetCommitRequestData offset(TxnOffsetCommitRequestTopic topic, int partition, long offset) {
        return new TxnOffsetCommitRequestData()
                .setTransactionalId("tx")
                .setGroupId("g")
                .setProducerId(PRODUCER)
                .setTopics(List.of(topic.setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset)))));
    }

    private CompletableFuture<@Nullable ApiMessage> send(int version, int partition, long offset) {
        TxnOffsetCommitRequestTopic topic = new TxnOffsetCommitRequestTopic();
        return broker.sendAsync(
                handler,
                version,
                offset(version < LATEST ? topic.setName("t") : topic.setTopicId(topicId), partition, offset));
    }

    private static Errors error(CompletableFuture<@Nullable ApiMessage> result) throws Exception {
        var response = (TxnOffsetCommitResponseData) Objects.requireNonNull(result.get(60, TimeUnit.SECONDS));
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private void end(boolean commit) throws Exception {
        assertThat(groups.completeTransaction(
                                0,
                                PRODUCER,
                                (short) 0,
                                new TransactionMarker(commit, 1),
                                TransactionVerificationState.NONE)
                        .get(60, TimeUnit.SECONDS))
                .isEqualTo(Errors.NONE);
    }

    private OffsetFetchResponsePartitions fetch() throws Exception {
        var request = new OffsetFetchRequestGroup()
                .setGroupId("g")
                .setTopics(List.of(new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0))));
        return groups.fetchOffsets(new GroupClient((short) 9, "", ""), request, true)
                .get(60, TimeUnit.SECONDS)
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }

    private void commit(int version, long offset) throws Exception {
        var result = send(version, 0, offset);
        broker.coordinators.next().respond(Errors.NONE);
        assertThat(error(result)).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 4, 5, LATEST})
    void offsetsTakeEffectWhenTheTransactionCommits(int version) throws Exception {
        var result = send(version, 0, 5);
        PendingRequest verification = broker.coordinators.next();
        assertThat(verification.transaction().verifyOnly()).isEqualTo(version < 5);
        assertThat(verification
                        .transaction()
                        .topics()
                        .find(Topic.GROUP_METADATA_TOPIC_NAME)
                        .partitions())
                .containsExactly(0);
        verification.respond(Errors.NONE);
        assertThat(error(result)).isEqualTo(Errors.NONE);
        assertThat(fetch().errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());

        assertThat(error(send(version, 0, 6))).isEqualTo(Errors.NONE);
        end(true);

        assertThat(fetch().committedOffset()).isEqualTo(6);
        assertThat(broker.coordinators.isEmpty()).isTrue();
    }

    @Test
    void newGroupCoordinatorRestoresPendingOffsets() throws Exception {
        commit(5, 5);
        end(true);
        commit(5, 6);
        groups.onResignation(0);
        groups.onElection(
                0, broker.partition(Topic.GROUP_METADATA_TOPIC_NAME, 0).leaderEpoch());
        OffsetFetchResponsePartitions loaded = awaitLoaded();
        assertThat(loaded.errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());

        end(false);

        assertThat(fetch().committedOffset()).isEqualTo(5);
    }

    private OffsetFetchResponsePartitions awaitLoaded() {
        return await().ignoreExceptions().until(this::fetch, Objects::nonNull);
    }

    @ParameterizedTest
    @CsvSource({
        "INVALID_TXN_STATE, 3, INVALID_TXN_STATE",
        "TRANSACTION_ABORTABLE, 3, INVALID_TXN_STATE",
        "TRANSACTION_ABORTABLE, 4, TRANSACTION_ABORTABLE",
        "COORDINATOR_NOT_AVAILABLE, 5, COORDINATOR_NOT_AVAILABLE",
        "NETWORK_EXCEPTION, 5, COORDINATOR_LOAD_IN_PROGRESS"
    })
    void rejectsOffsetsIfVerificationFails(Errors coordinatorError, int version, Errors clientError) throws Exception {
        var result = send(version, 0, 5);
        broker.coordinators.next().respond(coordinatorError);

        assertThat(error(result)).isEqualTo(clientError);
        assertThat(fetch().committedOffset()).isEqualTo(-1);
    }

    @Test
    void rejectsOffsetsOfUnknownPartitions() throws Exception {
        assertThat(error(send(5, 1, 5))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(broker.sendAsync(
                        handler,
                        LATEST,
                        offset(new TxnOffsetCommitRequestTopic().setTopicId(Uuid.randomUuid()), 0, 5))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        assertThat(broker.coordinators.isEmpty()).isTrue();
    }
}
