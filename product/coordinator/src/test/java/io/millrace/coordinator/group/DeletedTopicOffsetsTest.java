package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletedTopicOffsetsTest {
    private static final GroupClient CLIENT = new GroupClient((short) 9, "client", "/127.0.0.1");

    private final SimulatedWorld world = new SimulatedWorld();
    private final SimulatedTopics topics = new SimulatedTopics("rack");
    private final GroupCoordinator groups = GroupCoordinatorFactory.coordinator(
            new GroupConfig(
                    1,
                    6_000,
                    60_000,
                    0,
                    100,
                    100,
                    3_600_000,
                    600_000,
                    () -> 4_000,
                    10,
                    1_000,
                    ShareGroupConfig.DEFAULTS,
                    StreamsGroupConfig.DEFAULTS),
            world.environment(),
            () -> "member",
            topics.context(ConsumerGroupConfig.DEFAULTS));

    @BeforeEach
    void lead() {
        topics.create("t", 1);
        groups.onElection(0, 1);
        world.settle();
    }

    private OffsetCommitRequestData offset(long offset) {
        return offset("t", offset);
    }

    private OffsetCommitRequestData offset(String topic, long offset) {
        OffsetCommitRequestData request = SimulatedProducer.offsets("g", 0, offset);
        request.topics().getFirst().setName(topic).setTopicId(topics.id(topic));
        return request;
    }

    private void commit(long offset) {
        var response = groups.commitOffsets(CLIENT, offset(offset));
        world.settle();
        assertThat(response).isDone();
    }

    private void commitInTransaction(OffsetCommitRequestData request) {
        var response = groups.commitInTransaction(CLIENT, new TransactionalProducer(7, (short) 0, null), request);
        world.settle();
        assertThat(response).isDone();
    }

    private void endTransaction(boolean commits) {
        var response = groups.completeTransaction(
                0, 7, (short) 0, new TransactionMarker(commits, 0), TransactionVerificationState.NONE);
        world.settle();
        assertThat(response).isCompletedWithValue(Errors.NONE);
    }

    private OffsetFetchResponsePartitions fetch() {
        var response = groups.fetchOffsets(
                CLIENT,
                new OffsetFetchRequestGroup()
                        .setGroupId("g")
                        .setTopics(List.of(
                                new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0)))),
                true);
        world.settle();
        return response.join().topics().getFirst().partitions().getFirst();
    }

    @Test
    void deletesOffsetsOfDeletedTopic() {
        commit(5);
        topics.delete("t");
        groups.onTopicsDeleted(List.of("t"));
        world.settle();

        assertThat(fetch().committedOffset()).isEqualTo(-1);
    }

    @Test
    void keepsOffsetsOfTopicThatWasCreatedAgain() {
        topics.delete("t");
        topics.create("t", 1);
        commit(6);
        groups.onTopicsDeleted(List.of("t"));
        world.settle();

        assertThat(fetch().committedOffset()).isEqualTo(6);
    }

    @Test
    void deletesOffsetsOfTopicThatWasDeletedWhileNoBrokerLedTheShard() {
        commit(5);
        groups.onResignation(0);
        topics.delete("t");
        topics.create("t", 1);
        groups.onElection(0, 2);
        world.settle();

        assertThat(fetch().committedOffset()).isEqualTo(-1);
        assertThat(endsWithTombstone()).isTrue();
    }

    private boolean endsWithTombstone() {
        return !world.log().records(0).getLast().hasValue();
    }

    private Map<String, Long> fetchAll() {
        var response = groups.fetchOffsets(
                CLIENT, new OffsetFetchRequestGroup().setGroupId("g").setTopics(null), false);
        world.settle();
        return response.join().topics().stream()
                .collect(Collectors.toMap(
                        topic -> topic.name(),
                        topic -> topic.partitions().getFirst().committedOffset()));
    }

    private void notifyCoordinator(String... deleted) {
        groups.onTopicsDeleted(List.of(deleted));
        world.settle();
    }

    private void failOver(int epoch) {
        groups.onResignation(0);
        groups.onElection(0, epoch);
        world.settle();
    }

    @Test
    void hidesAndReturnsOffsetsAsSoonAsTheImageChanges() {
        commit(5);
        Uuid id = topics.keep("t", 0);
        assertThat(fetchAll()).isEmpty();
        notifyCoordinator("t");
        assertThat(fetchAll()).isEmpty();
        assertThat(fetch().committedOffset()).isEqualTo(-1);

        topics.restore(id, "t");
        assertThat(fetch().committedOffset()).isEqualTo(5);
        notifyCoordinator();
        assertThat(fetchAll()).isEqualTo(Map.of("t", 5L));
    }

    @Test
    void keepsOffsetsApartFromThoseOfANewTopicAcrossFailovers() {
        commit(5);
        groups.onResignation(0);
        Uuid id = topics.keep("t", 0);
        topics.create("t", 1);
        failOver(2);
        commit(1);
        failOver(3);
        assertThat(fetchAll()).isEqualTo(Map.of("t", 1L));

        topics.restore(id, "old");
        failOver(4);

        assertThat(fetchAll()).isEqualTo(Map.of("t", 1L, "old", 5L));
    }

    @Test
    void doesNotReplaceAnOffsetThatWasCommittedAfterTheRestoration() {
        commit(5);
        Uuid id = topics.keep("t", 0);
        notifyCoordinator("t");
        topics.restore(id, "t");
        commit(6);
        notifyCoordinator();

        assertThat(fetchAll()).isEqualTo(Map.of("t", 6L));
    }

    @Test
    void restoresOffsetsOfATransactionThatCommitsAfterTheDeletion() {
        commit(5);
        world.advance(10);
        commitInTransaction(offset(8));
        Uuid id = topics.keep("t", 0);
        notifyCoordinator("t");
        endTransaction(true);
        world.advance(2_000);
        topics.create("t", 1);
        commit(1);

        topics.restore(id, "old");
        notifyCoordinator();

        assertThat(fetchAll()).isEqualTo(Map.of("t", 1L, "old", 8L));
    }

    @ParameterizedTest
    @CsvSource({"t, 0", "t, 2000", "renamed, 0", "renamed, 2000"})
    void keepsLaterCommitOfATransactionIfTheClockWentBack(String restoredName, long deletedMs) {
        commit(5);
        world.shiftWallClock(-5_000);
        commitInTransaction(offset(8));
        Uuid id = topics.keep("t", 0);
        notifyCoordinator("t");
        endTransaction(true);
        world.advance(deletedMs);

        topics.restore(id, restoredName);
        assertThat(fetchAll()).isEqualTo(Map.of(restoredName, 8L));
        notifyCoordinator();
        assertThat(fetchAll()).isEqualTo(Map.of(restoredName, 8L));
    }

    @Test
    void keepsCommitAfterTheRestorationIfTheClockWentBack() {
        commit(5);
        Uuid id = topics.keep("t", 0);
        notifyCoordinator("t");
        topics.restore(id, "t");
        world.shiftWallClock(-5_000);
        commit(6);
        notifyCoordinator();

        assertThat(fetchAll()).isEqualTo(Map.of("t", 6L));
    }

    @ParameterizedTest
    @CsvSource({"t, true, 8", "t, false, 5", "renamed, true, 8", "renamed, false, 5"})
    void restoredOffsetWaitsForAnOpenTransaction(String name, boolean commits, long expected) {
        commit(5);
        Uuid id = topics.keep("t", 0);
        notifyCoordinator("t");
        topics.restore(id, name);
        commitInTransaction(offset(name, 8));
        notifyCoordinator();
        failOver(2);

        endTransaction(commits);

        assertThat(fetchAll()).isEqualTo(Map.of(name, expected));
        world.advance(2_000);
        assertThat(endsWithTombstone()).isTrue();
        failOver(3);
        assertThat(fetchAll()).isEqualTo(Map.of(name, expected));
    }

    @ParameterizedTest
    @CsvSource({"true, 8", "false, 5"})
    void keepsAWaitingOffsetIfANewTopicTakesItsOldName(boolean commits, long expected) {
        commit(5);
        topics.restore(topics.keep("t", 0), "renamed");
        commitInTransaction(offset("renamed", 8));
        notifyCoordinator("t");
        assertThat(fetchAll()).isEqualTo(Map.of("renamed", 5L));
        topics.create("t", 1);
        commit(1);

        endTransaction(commits);

        assertThat(fetchAll()).isEqualTo(Map.of("t", 1L, "renamed", expected));
        world.advance(2_000);
        failOver(2);
        assertThat(fetchAll()).isEqualTo(Map.of("t", 1L, "renamed", expected));
    }

    @Test
    void keepsTheLaterOfTwoWaitingOffsetsOfATopicThatWasRestoredTwice() {
        commit(5);
        Uuid id = topics.keep("t", 0);
        notifyCoordinator("t");
        world.advance(10);
        topics.restore(id, "second");
        var _ = groups.commitOffsets(CLIENT, offset("second", 6));
        world.settle();
        topics.restore(topics.keep("second", 1), "third");
        commitInTransaction(offset("third", 8));
        notifyCoordinator("second");

        endTransaction(false);
        world.advance(2_000);

        assertThat(fetchAll()).isEqualTo(Map.of("third", 6L));
    }

    @Test
    void deletesAnOffsetWithoutTopicIdAfterATransactionOfTheNewTopic() {
        var _ = groups.commitOffsets(CLIENT, SimulatedProducer.offsets("g", 0, 5));
        world.settle();
        topics.delete("t");
        topics.create("t", 1);
        commitInTransaction(offset(8));
        notifyCoordinator("t");
        endTransaction(false);
        assertThat(endsWithTombstone()).isFalse();

        world.advance(2_000);

        assertThat(endsWithTombstone()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, 8", "false, -1"})
    void deletingAnOffsetWaitsForATransactionOfTheNewTopic(boolean commits, long expected) {
        commit(5);
        topics.delete("t");
        topics.create("t", 1);
        commitInTransaction(offset(8));
        notifyCoordinator("t");

        endTransaction(commits);

        assertThat(fetch().committedOffset()).isEqualTo(expected);
        world.advance(2_000);
        assertThat(endsWithTombstone()).isEqualTo(!commits);
        assertThat(fetch().committedOffset()).isEqualTo(expected);
    }

    @Test
    void discardsOffsetsOfOpenTransactions() {
        var pending = groups.commitInTransaction(CLIENT, new TransactionalProducer(7, (short) 0, null), offset(5));
        world.settle();
        assertThat(pending).isDone();
        assertThat(fetch().errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
        topics.delete("t");
        groups.onTopicsDeleted(List.of("t"));
        var completed = groups.completeTransaction(
                0, 7, (short) 0, new TransactionMarker(true, 0), TransactionVerificationState.NONE);
        world.settle();

        assertThat(completed).isCompletedWithValue(Errors.NONE);
        assertThat(fetch().committedOffset()).isEqualTo(-1);
    }
}
