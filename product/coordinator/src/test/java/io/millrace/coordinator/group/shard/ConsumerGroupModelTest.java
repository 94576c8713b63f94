package io.millrace.coordinator.group.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.SimulatedLog.Behaviour;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.ReplyTracker;
import io.millrace.coordinator.group.SimulatedTopics;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig.Bounded;
import io.millrace.coordinator.group.consumer.ConsumerGroupStateInvariants;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.MigrationPolicy;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.coordinator.share.ShareStateResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories of consumer groups (KIP-848): members join, leave, restart and change subscriptions, topics are
 * created, extended and deleted, appends fail and the shard moves to other leaders.
 *
 * <pre>
 * always                   no partition has two owners in one epoch
 *                          group epochs in the log never decrease
 *                          the state of the shard agrees with its log
 * after things calm down   each subscribed partition has exactly one owner
 * </pre>
 *
 * To repeat a run, set its seed: {@code -Dmodel.seed=N}.
 */
class ConsumerGroupModelTest {
    private static final int STEPS = 1_200;
    private static final List<String> GROUPS = List.of("g", "h");
    private static final List<String> TOPICS = List.of("ta", "tb", "tc", "td");
    private static final GroupConfig CONFIG = new GroupConfig(
            1,
            6_000,
            60_000,
            500,
            100,
            100,
            1_000_000_000L,
            1_000_000_000L,
            () -> 100_000,
            5,
            1_000,
            ShareGroupConfig.DEFAULTS,
            StreamsGroupConfig.DEFAULTS);
    private static final ConsumerGroupConfig CONSUMER_CONFIG = new ConsumerGroupConfig(
            new Bounded(10_000, 1_000, 60_000),
            new Bounded(3_000, 1_000, 15_000),
            new Bounded(1_000, 0, 15_000),
            100,
            List.of("uniform", "range"),
            MigrationPolicy.BIDIRECTIONAL);

    static List<Long> seeds() {
        return ModelSeeds.of(3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsInvariants(long seed) {
        Run run = new Run(seed);
        ModelSeeds.play(seed, run::play, () -> run.step);
        assertThat(run.replies.responses()).isGreaterThan(300);
        assertThat(run.groupEpochs.values()).anyMatch(epoch -> epoch > 10);
    }

    private static final class Run {
        private final Random random;
        private final SimulatedWorld world = new SimulatedWorld();
        private final SimulatedTopics topics = new SimulatedTopics("r0", "r1");
        private final ConsumerGroupInvariants invariants = new ConsumerGroupInvariants();
        private final ReplyTracker replies = new ReplyTracker();
        private final GroupContextSource contextSource = topics.context(CONSUMER_CONFIG);
        private final InspectableShardFactory factory = new InspectableShardFactory(CONFIG, contextSource);
        private final GroupCoordinator coordinator;
        private final List<SimulatedConsumer> members;
        /** The last epoch of each group in the log. */
        private final Map<String, Integer> groupEpochs = new HashMap<>();

        private int leaderEpoch;
        private int checkedRecords;
        private int step;

        Run(long seed) {
            random = new Random(seed);
            ShardRuntime<GroupShardCommand, GroupShardChange> runtime =
                    new ShardRuntime<>(1, factory, world.environment(), new ShardLimits(200, CONFIG.maxBatchBytes()));
            coordinator = new GroupCoordinatorService(
                    CONFIG,
                    runtime,
                    () -> new UUID(random.nextLong(), random.nextLong()).toString(),
                    new ConsumerHeartbeatValidation(contextSource, Runnable::run),
                    _ -> CompletableFuture.completedFuture(ShareStateResult.DONE));
            members = IntStream.range(0, 12)
                    .mapToObj(
                            i -> new SimulatedConsumer(coordinator, invariants, replies, random, GROUPS.get(i % 2), i))
                    .toList();
        }

        void play() {
            topics.create("ta", 5);
            coordinator.onElection(0, ++leaderEpoch);
            for (step = 0; step < STEPS; step++) {
                act();
                if (random.nextInt(4) > 0) {
                    world.settle();
                    check();
                }
            }
            calmDown();
            check();
            GROUPS.forEach(this::checkAssignment);
            coordinator.onResignation(0);
            world.settle();
            replies.assertAllAnswered();
        }

        private void act() {
            int choice = random.nextInt(1000);
            if (choice < 700) {
                members.get(random.nextInt(members.size())).act();
            } else if (choice < 900) {
                world.advance(random.nextInt(1_500));
            } else if (choice < 930) {
                changeTopic(TOPICS.get(random.nextInt(TOPICS.size())));
            } else if (choice < 965) {
                world.log().behave(randomBehaviour());
            } else if (choice < 993) {
                world.log().release(randomBehaviour());
            } else {
                changeLeader();
            }
        }

        private void changeTopic(String name) {
            if (topics.partitions(name) > 0 && random.nextInt(3) == 0) {
                topics.delete(name);
            } else {
                topics.create(name, topics.partitions(name) + 1 + random.nextInt(3));
            }
            coordinator.onTopicsChanged(List.of(name));
        }

        private Behaviour randomBehaviour() {
            return switch (random.nextInt(8)) {
                case 0 -> Behaviour.HOLD;
                case 1 -> Behaviour.REFUSE;
                case 2 -> random.nextBoolean() ? Behaviour.LOSE_ANSWER : Behaviour.LOSE_BATCH;
                default -> Behaviour.COMMIT;
            };
        }

        private void changeLeader() {
            coordinator.onResignation(0);
            world.settle();
            world.log().release(random.nextBoolean() ? Behaviour.COMMIT : Behaviour.LOSE_BATCH);
            world.settle();
            coordinator.onElection(0, ++leaderEpoch);
        }

        /** Lets all members join and poll without failures, for long enough that the groups become stable. */
        private void calmDown() {
            world.log().behave(Behaviour.COMMIT);
            for (int round = 0; round < 60; round++) {
                world.log().release(Behaviour.COMMIT);
                world.settle();
                for (SimulatedConsumer member : members) {
                    if (member.isMember()) {
                        member.poll();
                    } else {
                        member.join();
                    }
                    world.settle();
                }
                world.advance(1_000);
            }
        }

        private void check() {
            replies.assertNoViolations();
            checkGroupEpochs();
            factory.latest()
                    .store()
                    .groups(ConsumerGroup.class)
                    .forEach(group -> ConsumerGroupStateInvariants.check(group.state()));
            if (world.log().held() == 0 && !world.log().hasUnknownOutcome() && step % 50 == 0) {
                checkStateAgainstLog();
            }
        }

        private void checkGroupEpochs() {
            List<Record> records = world.log().records(0);
            for (Record record : records.subList(checkedRecords, records.size())) {
                if (GroupRecord.read(record.key(), record.value()).orElseThrow()
                        instanceof ConsumerGroupRecord.GroupEpoch(String group, GroupEpochValue value)) {
                    int epoch = Objects.requireNonNull(value).epoch();
                    assertThat(epoch)
                            .as("epoch of %s in the log", group)
                            .isGreaterThanOrEqualTo(groupEpochs.getOrDefault(group, 0));
                    groupEpochs.put(group, epoch);
                }
            }
            checkedRecords = records.size();
        }

        /** A shard that replays the log has the same persistent state. */
        private void checkStateAgainstLog() {
            GroupCoordinatorShard replayed = new GroupCoordinatorShard(CONFIG, new UndoLog(), contextSource);
            world.log()
                    .records(0)
                    .forEach(record ->
                            factory.decode(record.key(), record.value()).ifPresent(replayed::replay));
            for (String group : GROUPS) {
                assertThat(describePersistentState(factory.latest(), group))
                        .as(group)
                        .isEqualTo(describePersistentState(replayed, group));
            }
        }

        private static String describePersistentState(GroupCoordinatorShard shard, String groupId) {
            return shard.store().group(groupId) instanceof ConsumerGroup group
                    ? ConsumerGroupStateInvariants.describePersistentState(group.state())
                    : "no consumer group";
        }

        /** Each subscribed partition has exactly one owner, and nobody owns anything else. */
        private void checkAssignment(String group) {
            Map<AssignedPartition, SimulatedConsumer> owners = new HashMap<>();
            Set<AssignedPartition> subscribed = new HashSet<>();
            for (SimulatedConsumer member : members) {
                if (member.group().equals(group)) {
                    assertThat(member.isMember()).as("membership in %s", group).isTrue();
                    member.owned()
                            .forEach(partition -> assertThat(owners.put(partition, member))
                                    .as("second owner of %s", partition)
                                    .isNull());
                    member.subscribedTopics(topics.names())
                            .forEach(topic -> IntStream.range(0, topics.partitions(topic))
                                    .forEach(index -> subscribed.add(new AssignedPartition(topics.id(topic), index))));
                }
            }
            assertThat(owners.keySet())
                    .as("partitions of %s that have an owner", group)
                    .isEqualTo(subscribed);
            assertThat(Objects.requireNonNull(factory.latest().store().group(group))
                            .stateName())
                    .isEqualTo("Stable");
        }
    }
}
