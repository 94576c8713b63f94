package io.millrace.coordinator.group.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.SimulatedLog.Behaviour;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.group.ClassicGroupInvariants;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.ReplyTracker;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.record.GroupMetadataKey;
import io.millrace.coordinator.group.record.GroupMetadataValue;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.coordinator.share.ShareStateResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories of classic groups: members join, leave, restart and commit offsets, while appends fail and the shard
 * moves to other leaders. Checks {@link ClassicGroupInvariants}, and that the state of the shard agrees with its log.
 *
 * <p>To repeat a run, set its seed: {@code -Dmodel.seed=N}.
 */
class ClassicGroupModelTest {
    private static final int STEPS = 1_500;
    private static final GroupConfig CONFIG = new GroupConfig(
            1,
            6_000,
            60_000,
            500,
            6,
            100,
            7 * 24 * 60 * 60 * 1000L,
            600_000,
            () -> 100_000,
            5,
            1_000,
            ShareGroupConfig.DEFAULTS,
            StreamsGroupConfig.DEFAULTS);
    private static final List<String> GROUPS = List.of("g", "h");
    private static final GroupClient ADMIN = new GroupClient((short) 8, "admin", "/10.0.0.2");

    static List<Long> seeds() {
        return ModelSeeds.of(10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsInvariants(long seed) {
        Run run = new Run(seed);
        ModelSeeds.play(seed, run::play, () -> run.step);
    }

    @Test
    void coversRebalancesAndReloads() {
        Run run = new Run(7);
        run.play();

        assertThat(run.replies.responses()).isGreaterThan(500);
        assertThat(run.generations.values()).anyMatch(generation -> generation > 10);
        assertThat(run.world.log().loads()).isGreaterThan(5);
    }

    private static final class Run {
        private final Random random;
        private final SimulatedWorld world = new SimulatedWorld();
        private final ClassicGroupInvariants invariants = new ClassicGroupInvariants();
        private final ReplyTracker replies = new ReplyTracker();
        private final InspectableShardFactory factory = new InspectableShardFactory(CONFIG, GroupContextSource.EMPTY);
        private final GroupCoordinator coordinator;
        private final List<SimulatedClassicMember> members;
        /** The last generation of each group in the log. */
        private final Map<String, Integer> generations = new HashMap<>();
        /** Groups with a pending deletion. */
        private final Set<String> deleting = new HashSet<>();

        private int leaderEpoch;
        private int checkedRecords;
        private int step;
        private boolean isLogCurrent = true;

        Run(long seed) {
            random = new Random(seed);
            ShardRuntime<GroupShardCommand, GroupShardChange> runtime =
                    new ShardRuntime<>(1, factory, world.environment(), new ShardLimits(200, CONFIG.maxBatchBytes()));
            coordinator = new GroupCoordinatorService(
                    CONFIG,
                    runtime,
                    () -> new UUID(random.nextLong(), random.nextLong()).toString(),
                    new ConsumerHeartbeatValidation(GroupContextSource.EMPTY, Runnable::run),
                    _ -> CompletableFuture.completedFuture(ShareStateResult.DONE));
            members = IntStream.range(0, 10)
                    .mapToObj(i ->
                            new SimulatedClassicMember(coordinator, invariants, replies, random, GROUPS.get(i % 2), i))
                    .toList();
        }

        void play() {
            coordinator.onElection(0, ++leaderEpoch);
            for (step = 0; step < STEPS; step++) {
                act();
                if (random.nextInt(4) > 0) {
                    world.settle();
                    check();
                }
            }
            completeAppends();
            check();
            coordinator.onResignation(0);
            world.settle();
            replies.assertAllAnswered();
        }

        private void act() {
            int choice = random.nextInt(1000);
            if (choice < 650) {
                members.get(random.nextInt(members.size())).act();
            } else if (choice < 850) {
                world.advance(random.nextInt(2_000));
            } else if (choice < 930) {
                fetchOffsets(GROUPS.get(random.nextInt(2)));
            } else if (choice < 960) {
                world.log().behave(randomBehaviour());
            } else if (choice < 990) {
                world.log().release(randomBehaviour());
            } else if (choice < 995) {
                changeLeader();
            } else {
                deleteGroup(GROUPS.get(random.nextInt(2)));
            }
        }

        private Behaviour randomBehaviour() {
            return switch (random.nextInt(8)) {
                case 0, 1 -> Behaviour.HOLD;
                case 2 -> Behaviour.REFUSE;
                case 3 -> random.nextBoolean() ? Behaviour.LOSE_ANSWER : Behaviour.LOSE_BATCH;
                default -> Behaviour.COMMIT;
            };
        }

        private void changeLeader() {
            coordinator.onResignation(0);
            if (random.nextBoolean()) {
                world.settle();
                // The pending append of the previous leader may or may not have reached the log.
                world.log().release(random.nextBoolean() ? Behaviour.COMMIT : Behaviour.LOSE_BATCH);
            }
            world.log().release(Behaviour.LOSE_BATCH);
            world.settle();
            coordinator.onElection(0, ++leaderEpoch);
        }

        private void fetchOffsets(String group) {
            OffsetFetchRequestGroup request = new OffsetFetchRequestGroup()
                    .setGroupId(group)
                    .setTopics(
                            List.of(new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0, 1, 2))));
            List<Long> minimums = IntStream.range(0, 3)
                    .mapToObj(partition -> invariants.committedOffset(group, partition))
                    .toList();
            replies.expect(coordinator.fetchOffsets(ADMIN, request, true), response -> {
                if (response.errorCode() == Errors.NONE.code() && !deleting.contains(group)) {
                    response.topics()
                            .getFirst()
                            .partitions()
                            .forEach(partition -> invariants.onFetch(
                                    group,
                                    partition.partitionIndex(),
                                    partition.committedOffset(),
                                    minimums.get(partition.partitionIndex())));
                }
            });
        }

        /**
         * Deletes a group while no other request is pending. The invariants cannot tell in which order they would
         * happen.
         */
        private void deleteGroup(String group) {
            world.settle();
            if (world.log().held() > 0 || !isLogCurrent) {
                return;
            }
            completeAppends();
            deleting.add(group);
            replies.expect(coordinator.deleteGroups(ADMIN, List.of(group)), response -> {
                deleting.remove(group);
                if (response.getFirst().errorCode() == Errors.NONE.code()) {
                    invariants.onDelete(group);
                    generations.remove(group);
                }
            });
            world.settle();
        }

        private void completeAppends() {
            world.log().behave(Behaviour.COMMIT);
            world.log().release(Behaviour.COMMIT);
            world.settle();
            world.log().release(Behaviour.COMMIT);
            world.settle();
            world.awaitCertainty();
        }

        private void check() {
            replies.assertNoViolations();
            checkGenerations();
            isLogCurrent = world.log().held() == 0 && !world.log().hasUnknownOutcome();
            if (isLogCurrent) {
                checkStateAgainstLog();
            }
        }

        /** Generations in the log never decrease until the group is deleted. */
        private void checkGenerations() {
            List<Record> records = world.log().records(0);
            for (Record record : records.subList(checkedRecords, records.size())) {
                if (GroupRecord.read(record.key(), record.value()).orElseThrow()
                        instanceof GroupRecord.GroupMetadata(GroupMetadataKey key, GroupMetadataValue value)) {
                    String group = key.group();
                    if (value == null) {
                        generations.remove(group);
                        invariants.onDelete(group);
                    } else {
                        assertThat(value.generation())
                                .as("generation of %s in the log", group)
                                .isGreaterThanOrEqualTo(generations.getOrDefault(group, 0));
                        generations.put(group, value.generation());
                    }
                }
            }
            checkedRecords = records.size();
        }

        /** A shard that replays the log has the same persistent state. */
        private void checkStateAgainstLog() {
            GroupCoordinatorShard replayed = new GroupCoordinatorShard(CONFIG, new UndoLog(), GroupContextSource.EMPTY);
            world.log()
                    .records(0)
                    .forEach(record ->
                            factory.decode(record.key(), record.value()).ifPresent(replayed::replay));
            GroupStore actual = factory.latest().store();
            GroupStore expected = replayed.store();

            assertThat(groupIds(actual)).isEqualTo(groupIds(expected));
            for (ClassicGroup group : actual.groups(ClassicGroup.class)) {
                assertThat(offsets(actual, group.groupId())).isEqualTo(offsets(expected, group.groupId()));
                check(group, (ClassicGroup) Objects.requireNonNull(expected.group(group.groupId())));
            }
        }

        private static List<String> groupIds(GroupStore store) {
            return store.groups(ClassicGroup.class).stream()
                    .map(ClassicGroup::groupId)
                    .sorted()
                    .toList();
        }

        /** During a rebalance, the log still has the previous generation. */
        private static void check(ClassicGroup actual, ClassicGroup inLog) {
            if (actual.state() instanceof ClassicGroupState.Stable || actual.isEmpty()) {
                assertThat(actual.record()).isEqualTo(inLog.record());
            } else {
                assertThat(actual.generation()).isGreaterThanOrEqualTo(inLog.generation());
            }
            assertThat(actual.members().joining())
                    .as("members with a pending JoinGroup")
                    .isEqualTo((int) actual.members().all().stream()
                            .filter(ClassicGroupMember::isJoining)
                            .count());
        }

        private static Map<String, OffsetCommitValue> offsets(GroupStore store, String group) {
            Map<String, OffsetCommitValue> offsets = new TreeMap<>();
            store.forEachOffset(group, (partition, value) -> offsets.put(partition.toString(), value));
            return offsets;
        }
    }
}
