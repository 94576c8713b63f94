package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.SimulatedLog.Behaviour;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.protocol.TransactionMarker;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.storage.TransactionVerificationState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupBudgetTest {
    private static final GroupClient CLIENT = new GroupClient((short) 3, "client", "/127.0.0.1", _ -> true, false);
    private static final int SHARDS = GroupConfig.DEFAULTS.offsetsTopicPartitions();
    private static final int ATTEMPTS_MAX = 1_000;

    private final SimulatedWorld world = new SimulatedWorld();
    private final SimulatedTopics topics = new SimulatedTopics("rack");
    private final StateBudget budget = new StateBudget(StateKind.GROUPS, 100_000);
    private final GroupCoordinator coordinator = GroupCoordinatorFactory.coordinator(
            GroupConfig.DEFAULTS, world.environment().limitedBy(budget), topics.context(ConsumerGroupConfig.DEFAULTS));

    @BeforeEach
    void start() {
        topics.create("t", 4);
        lead();
    }

    private void lead() {
        world.elect(SHARDS, shard -> coordinator.onElection(shard, 1));
    }

    private Errors join(String type, String group, String member) {
        return Errors.forCode(
                switch (type) {
                    case "classic" -> joinClassic(group, 100);
                    case "consumer" -> consumerHeartbeat(group, member, 0);
                    case "share" ->
                        world.await(coordinator.shareGroupHeartbeat(
                                        CLIENT,
                                        new ShareGroupHeartbeatRequestData()
                                                .setGroupId(group)
                                                .setMemberId(member)
                                                .setSubscribedTopicNames(List.of("t"))))
                                .errorCode();
                    default -> joinStreams(group, member);
                });
    }

    /** A member that is accepted waits for the others. */
    private short joinClassic(String group, int metadataBytes) {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("other")
                .setSessionTimeoutMs(10_000)
                .setRebalanceTimeoutMs(10_000);
        request.protocols().add(new JoinGroupRequestProtocol().setName("p").setMetadata(new byte[metadataBytes]));
        var response = coordinator.joinGroup(CLIENT, request);
        world.advance(0);
        return response.isDone() ? response.join().errorCode() : Errors.NONE.code();
    }

    private short consumerHeartbeat(String group, String member, int epoch) {
        return world.await(coordinator.consumerGroupHeartbeat(
                        CLIENT,
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(member)
                                .setMemberEpoch(epoch)
                                .setRebalanceTimeoutMs(10_000)
                                .setTopicPartitions(List.of())
                                .setSubscribedTopicNames(List.of("t"))))
                .errorCode();
    }

    private short joinStreams(String group, String member) {
        var subtopology = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of("t"));
        return world.await(coordinator.streamsGroupHeartbeat(
                        CLIENT,
                        new StreamsGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(member)
                                .setProcessId(member)
                                .setRebalanceTimeoutMs(10_000)
                                .setTopology(new Topology().setSubtopologies(List.of(subtopology)))
                                .setActiveTasks(List.of())
                                .setStandbyTasks(List.of())
                                .setWarmupTasks(List.of())))
                .response()
                .errorCode();
    }

    private static OffsetCommitRequestData offset(String group, int partition) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(-1)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedMetadata("m".repeat(1_000))))));
    }

    private Errors error(CompletableFuture<OffsetCommitResponseData> reply) {
        return Errors.forCode(
                world.await(reply).topics().getFirst().partitions().getFirst().errorCode());
    }

    private Errors commit(String group, int partition) {
        return error(coordinator.commitOffsets(CLIENT, offset(group, partition)));
    }

    /** Returns the number of requests that succeed before the first one fails with the error. */
    private static int untilRefused(Errors expected, IntFunction<Errors> request) {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            Errors error = request.apply(i);
            if (error != Errors.NONE) {
                assertThat(error).isEqualTo(expected);
                return i;
            }
        }
        throw new AssertionError("no request was refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer", "share", "streams"})
    void refusesNewGroupsBeforeNewMembersAndFreesEverythingAfterwards(String type) {
        int groups = untilRefused(Errors.GROUP_MAX_SIZE_REACHED, i -> join(type, "g" + i, "first"));
        int members = untilRefused(Errors.COORDINATOR_NOT_AVAILABLE, i -> join(type, "g0", "m" + i));

        assertThat(groups).isGreaterThan(10);
        assertThat(members).isPositive();
        assertThat(budget.usedBytes()).isBetween(85_000L, 90_000L);
        assertThat(budget.limitedCount()).isEqualTo(2);

        world.advance(400_000);
        world.await(coordinator.deleteGroups(
                CLIENT, IntStream.range(0, groups).mapToObj(i -> "g" + i).toList()));
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void countsMembersThatLeaveAsItCountedThem() {
        join("consumer", "g", "first");
        consumerHeartbeat("g", "first", -1);
        long empty = budget.usedBytes();

        untilRefused(Errors.COORDINATOR_NOT_AVAILABLE, i -> join("consumer", "g", "m" + i));
        world.advance(100_000);

        assertThat(budget.usedBytes()).isEqualTo(empty);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "share", "streams"})
    void postponesAssignmentsThatNewPartitionsEnlargeAlsoAfterALoad(String type) {
        int groups = untilRefused(Errors.GROUP_MAX_SIZE_REACHED, i -> join(type, "g" + i, "first"));
        topics.create("t", 100);
        coordinator.onTopicsChanged(List.of("t"));
        world.advance(5_000);
        assertThat(budget.usedBytes()).isBetween(90_000L, 100_000L);

        IntStream.range(0, SHARDS).forEach(coordinator::onResignation);
        lead();
        world.advance(5_000);
        assertThat(budget.usedBytes()).isBetween(90_000L, 110_000L);

        budget.limitTo(10);
        world.advance(10_000);
        assertThat(budget.usedBytes()).isGreaterThan(groups * 4_800L);
    }

    @Test
    void expiresSilentMembersAfterTheTimersOfOthersWereRemoved() {
        join("consumer", "g", "silent");
        for (int i = 0; i < 200; i++) {
            join("consumer", "g", "m" + i);
            consumerHeartbeat("g", "m" + i, -1);
        }

        world.advance(100_000);

        assertThat(world.await(coordinator.describeConsumerGroups(List.of("g")))
                        .getFirst()
                        .groupState())
                .isEqualTo("Empty");
    }

    @Test
    void refusesMetadataThatIsOnlyInMemory() {
        assertThat(Errors.forCode(joinClassic("g", 90_000))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void keepsCommittingKnownOffsetsAndWritesNothingOfARefusedCommit() {
        int groups = untilRefused(Errors.INVALID_COMMIT_OFFSET_SIZE, i -> commit("g" + i, 0));
        int partitions = untilRefused(Errors.INVALID_COMMIT_OFFSET_SIZE, i -> commit("g0", i + 1));

        assertThat(IntStream.range(0, SHARDS)
                        .map(shard -> world.log().records(shard).size())
                        .sum())
                .isEqualTo(groups + partitions);
        assertThat(commit("g1", 0)).isEqualTo(Errors.NONE);
    }

    @Test
    void boundsPendingOffsetsAndAlwaysEndsTheirTransaction() {
        commit("g", 0);
        long committed = budget.usedBytes();
        int producers = untilRefused(
                Errors.COORDINATOR_NOT_AVAILABLE,
                id -> error(coordinator.commitInTransaction(
                        CLIENT, new TransactionalProducer(id, (short) 0, null), offset("g", 0))));

        for (int id = 0; id < producers; id++) {
            assertThat(world.await(coordinator.completeTransaction(
                            coordinator.partitionFor("g"),
                            id,
                            (short) 0,
                            new TransactionMarker(true, 0),
                            TransactionVerificationState.NONE)))
                    .isEqualTo(Errors.NONE);
        }
        assertThat(budget.usedBytes()).isEqualTo(committed);
    }

    @Test
    void loadsShardsAboveTheLimitAndStillCommitsAndDeletes() {
        untilRefused(Errors.INVALID_COMMIT_OFFSET_SIZE, i -> commit("g" + i, 0));
        long accepted = budget.usedBytes();
        IntStream.range(0, SHARDS).forEach(coordinator::onResignation);
        world.settle();
        assertThat(budget.usedBytes()).isZero();

        budget.limitTo(0.1);
        lead();

        assertThat(budget.usedBytes()).isEqualTo(accepted);
        assertThat(commit("g0", 0)).isEqualTo(Errors.NONE);
        assertThat(world.await(coordinator.deleteGroups(CLIENT, List.of("g0")))
                        .getFirst()
                        .errorCode())
                .isZero();
        assertThat(budget.usedBytes()).isLessThan(accepted);
    }

    @Test
    void givesBackWhatARejectedAppendHasUndone() {
        world.log().behave(Behaviour.REFUSE);

        assertThat(commit("g", 0)).isNotEqualTo(Errors.NONE);
        assertThat(budget.usedBytes()).isZero();
    }

    private void fillBudget() {
        budget.add(budget.limitBytes() - budget.usedBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer", "share", "streams"})
    void replacesCrashedMembersButAddsNoneWhileTheBudgetIsFull(String type) {
        join(type, "g", "a");
        join(type, "g", "b");
        for (int restart = 0; restart < 3; restart++) {
            fillBudget();
            assertThat(join(type, "g", "early")).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
            world.advance(100_000);
            fillBudget();

            assertThat(untilRefused(Errors.COORDINATOR_NOT_AVAILABLE, i -> join(type, "g", "restarted-" + i)))
                    .isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer", "share", "streams"})
    void letsAMemberReturnToALoadedGroupWhileTheBudgetIsFull(String type) {
        join(type, "g", "a");
        world.advance(100_000);
        IntStream.range(0, SHARDS).forEach(coordinator::onResignation);
        lead();
        fillBudget();

        assertThat(join(type, "g", "b")).isEqualTo(Errors.NONE);
    }

    @Test
    void commitsKnownOffsetsInATransactionWhileTheBudgetIsFull() {
        commit("g", 0);
        fillBudget();

        assertThat(error(coordinator.commitInTransaction(
                        CLIENT, new TransactionalProducer(1, (short) 0, null), offset("g", 0))))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void leavesRoomForRebalancesWhenIdleGroupsEnlargeTheirMetadata() {
        untilRefused(Errors.INVALID_COMMIT_OFFSET_SIZE, i -> commit("g" + i, 0));
        untilRefused(Errors.COORDINATOR_NOT_AVAILABLE, i -> {
            var larger = offset("g" + i, 0);
            larger.topics().getFirst().partitions().getFirst().setCommittedMetadata("m".repeat(4_000));
            return error(coordinator.commitOffsets(CLIENT, larger));
        });

        assertThat(budget.usedBytes()).isLessThanOrEqualTo(90_000);
    }
}
