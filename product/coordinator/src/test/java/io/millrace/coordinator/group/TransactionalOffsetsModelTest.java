package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.SimulatedLog.Behaviour;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.coordinator.group.OffsetHistory.Outcome;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories of offsets that are committed with and without transactions, deleted and expired, while appends fail
 * and the shard moves to other leaders. Compares the coordinator with {@link OffsetHistory}: pending offsets are not
 * visible, and of the committed ones the last in the log is.
 *
 * <p>To repeat a run, set its seed: {@code -Dmodel.seed=N}.
 */
@Tag("system")
class TransactionalOffsetsModelTest {
    private static final int STEPS = 1_000;
    private static final int PARTITIONS = 3;
    private static final long RETENTION_MS = 100_000;
    private static final GroupConfig CONFIG = new GroupConfig(
            1,
            6_000,
            60_000,
            500,
            6,
            100,
            RETENTION_MS,
            30_000,
            () -> 100_000,
            5,
            1_000,
            ShareGroupConfig.DEFAULTS,
            StreamsGroupConfig.DEFAULTS);
    private static final List<String> GROUPS = List.of("g", "h");
    private static final GroupClient CLIENT = new GroupClient((short) 9, "client", "/10.0.0.2");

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
    void coversCommitsAbortsAndReloads() {
        Run run = new Run(7);
        run.play();

        OffsetHistory history = new OffsetHistory(run.world.log().contents(0));
        assertThat(history.countTransactional(Outcome.COMMITTED)).isGreaterThan(20);
        assertThat(history.countTransactional(Outcome.ABORTED)).isGreaterThan(20);
        assertThat(run.pendingOffsets).isGreaterThan(20);
        assertThat(run.world.log().loads()).isGreaterThan(5);
    }

    @Test
    void returnsRetriableErrorForCommitsBehindARejectedTransactionalCommit() {
        SimulatedWorld world = new SimulatedWorld();
        GroupCoordinator groups = GroupCoordinatorFactory.coordinator(CONFIG, world.environment());
        groups.onElection(0, 1);
        world.settle();
        world.log().behave(Behaviour.HOLD);
        var rejected = groups.commitInTransaction(
                CLIENT, new TransactionalProducer(7, (short) 0, null), SimulatedProducer.offsets("g", 0, 1));
        world.settle();
        var behind = groups.commitOffsets(CLIENT, SimulatedProducer.offsets("h", 0, 2));
        world.settle();
        world.log().release(Behaviour.REFUSE_LATE);
        world.settle();

        assertThat(error(rejected.join())).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(error(behind.join()).exception()).isInstanceOf(RetriableException.class);
    }

    private static Errors error(OffsetCommitResponseData response) {
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private static final class Run {
        private final Random random;
        private final SimulatedWorld world = new SimulatedWorld();
        private final ReplyTracker replies = new ReplyTracker();
        private final GroupCoordinator groups;
        private final List<SimulatedProducer> producers;
        /** Offsets that were successfully committed without a transaction. */
        private final Set<Long> acknowledgedOffsets = new HashSet<>();
        /** Each commit gets a new offset, so that the offset identifies the commit. */
        private long lastOffset;

        private int leaderEpoch;
        private int step;
        /** How often a checked offset was pending. */
        private int pendingOffsets;

        Run(long seed) {
            random = new Random(seed);
            groups = GroupCoordinatorFactory.coordinator(
                    CONFIG, world.environment(), () -> new UUID(random.nextLong(), random.nextLong()).toString());
            producers = LongStream.range(0, 4)
                    .mapToObj(id -> new SimulatedProducer(groups, replies, random, id))
                    .toList();
        }

        void play() {
            groups.onElection(0, ++leaderEpoch);
            for (step = 0; step < STEPS; step++) {
                act(GROUPS.get(random.nextInt(GROUPS.size())), random.nextInt(PARTITIONS));
                if (random.nextInt(4) > 0) {
                    world.settle();
                    replies.assertNoViolations();
                }
                if (step % 10 == 0) {
                    completeAppends();
                    check();
                }
            }
            groups.onResignation(0);
            world.settle();
            replies.assertAllAnswered();
        }

        private void act(String group, int partition) {
            int choice = random.nextInt(1_000);
            if (choice < 600) {
                producers.get(random.nextInt(producers.size())).act(group, partition, () -> ++lastOffset);
            } else if (choice < 800) {
                commit(group, partition);
            } else if (choice < 900) {
                world.log().behave(randomBehaviour());
            } else if (choice < 950) {
                world.log().release(randomBehaviour());
            } else if (choice < 970) {
                world.advance(random.nextInt(40_000));
            } else if (choice < 985) {
                changeLeader();
            } else if (choice < 995) {
                deleteOffset(group, partition);
            } else {
                replies.expect(groups.deleteGroups(CLIENT, List.of(group)), response -> {});
            }
        }

        private void commit(String group, int partition) {
            long offset = ++lastOffset;
            replies.expect(
                    groups.commitOffsets(CLIENT, SimulatedProducer.offsets(group, partition, offset)), response -> {
                        if (error(response) == Errors.NONE) {
                            acknowledgedOffsets.add(offset);
                        }
                    });
        }

        private void deleteOffset(String group, int partition) {
            var topics = new OffsetDeleteRequestTopicCollection();
            topics.add(new OffsetDeleteRequestTopic()
                    .setName("t")
                    .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(partition))));
            replies.expect(
                    groups.deleteOffsets(
                            CLIENT,
                            new OffsetDeleteRequestData().setGroupId(group).setTopics(topics)),
                    response -> {});
        }

        private Behaviour randomBehaviour() {
            return switch (random.nextInt(8)) {
                case 0, 1 -> Behaviour.HOLD;
                case 2 -> random.nextBoolean() ? Behaviour.REFUSE : Behaviour.REFUSE_LATE;
                case 3 -> random.nextBoolean() ? Behaviour.LOSE_ANSWER : Behaviour.LOSE_BATCH;
                default -> Behaviour.COMMIT;
            };
        }

        private void changeLeader() {
            groups.onResignation(0);
            world.settle();
            world.log().release(random.nextBoolean() ? Behaviour.COMMIT : Behaviour.LOSE_BATCH);
            world.settle();
            groups.onElection(0, ++leaderEpoch);
        }

        private void completeAppends() {
            world.log().behave(Behaviour.COMMIT);
            do {
                world.log().release(Behaviour.COMMIT);
                world.settle();
                world.awaitCertainty();
            } while (world.log().held() > 0);
            replies.assertNoViolations();
        }

        private void check() {
            OffsetHistory history = new OffsetHistory(world.log().contents(0));
            Set<Long> lost = new HashSet<>(acknowledgedOffsets);
            lost.removeAll(history.offsets());
            assertThat(lost).as("acknowledged offsets that are not in the log").isEmpty();
            producers.forEach(producer -> assertThat(history.completedTransactions(producer.id()))
                    .as("completed transactions in the log")
                    .isGreaterThanOrEqualTo(producer.completedTransactions()));
            for (String group : GROUPS) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    check(new OffsetCommitKey(group, "t", partition), history);
                }
            }
        }

        private void check(OffsetCommitKey key, OffsetHistory history) {
            OffsetFetchResponsePartitions committed = fetch(key, false);
            OffsetFetchResponsePartitions stable = fetch(key, true);
            assertThat(history.outcome(committed.committedOffset()))
                    .as("outcome of the transaction of a visible offset, %s", key)
                    .isNotIn(Outcome.PENDING, Outcome.ABORTED);
            assertThat(committed.committedOffset())
                    .as("committed offset, %s", key)
                    .isEqualTo(history.committedOffset(key));
            assertThat(Errors.forCode(stable.errorCode()))
                    .as("error if the client requires a stable offset, %s", key)
                    .isEqualTo(history.isPending(key) ? Errors.UNSTABLE_OFFSET_COMMIT : Errors.NONE);
            pendingOffsets += history.isPending(key) ? 1 : 0;
        }

        private OffsetFetchResponsePartitions fetch(OffsetCommitKey key, boolean requireStable) {
            var response = groups.fetchOffsets(
                    CLIENT,
                    new OffsetFetchRequestGroup()
                            .setGroupId(key.group())
                            .setTopics(List.of(new OffsetFetchRequestTopics()
                                    .setName(key.topic())
                                    .setPartitionIndexes(List.of(key.partition())))),
                    requireStable);
            world.settle();
            assertThat(response).isDone();
            assertThat(response.join().errorCode()).isZero();
            return response.join().topics().getFirst().partitions().getFirst();
        }
    }
}
