package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.SimulatedLog.Behaviour;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random transactions of producers that share transactional ids, restart and fence each other. Appends fail, the shard changes its
 * leader, and markers are late, lost or duplicated. Invariants, each checked as early as possible:
 *
 * <ul>
 *   <li>no marker is sent before the outcome is in the log
 *   <li>an outcome never changes
 *   <li>all partitions of a transaction have the same outcome
 *   <li>the outcome is the one that the client was told
 *   <li>no two clients get the same producer id and epoch
 *   <li>a producer has at most one open transaction in a partition
 *   <li>all transactions end after the clients have stopped
 * </ul>
 *
 * <p>{@code -Dmodel.seed=N} repeats one run.
 */
class TransactionModelTest {
    private static final int STEPS = 1_000;
    private static final TransactionConfig CONFIG =
            new TransactionConfig(1, 10_000, 60 * 60 * 1000L, 600_000, () -> 100_000, 1_000);

    static List<Long> seeds() {
        return ModelSeeds.of(30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void invariantsHold(long seed) {
        Run run = new Run(seed);
        ModelSeeds.play(seed, run::play, () -> run.step);
    }

    @Test
    void modelFinishesTransactionsAndReloadsTheShard() {
        Run run = new Run(7);
        run.play();

        assertThat(run.clients.stream()
                        .mapToInt(ModelClient::finishedTransactions)
                        .sum())
                .isGreaterThan(25);
        assertThat(run.partitions.receivedMarkers()).isGreaterThan(100);
        assertThat(run.world.log().loads()).isGreaterThan(5);
    }

    private static final class Run {
        private final Random random;
        private final SimulatedWorld world = new SimulatedWorld();
        private final ModelPartitions partitions;
        private final TransactionCoordinator coordinator;
        private final List<ModelClient> clients = new ArrayList<>();
        private final Map<Producer, Integer> owners = new HashMap<>();
        private long nextProducerId = 1_000;
        private int leaderEpoch;
        private int step;

        Run(long seed) {
            random = new Random(seed);
            partitions = new ModelPartitions(world, random);
            coordinator = new TransactionCoordinatorService(
                    CONFIG, world.environment(), () -> CompletableFuture.completedFuture(nextProducerId++), partitions);
            for (String id : List.of("a", "a", "b", "b", "c")) {
                clients.add(new ModelClient(id, coordinator, partitions, owners, random));
            }
        }

        void play() {
            coordinator.onElection(0, leaderEpoch);
            for (step = 0; step < STEPS; step++) {
                world.log().behave(random.nextInt(20) == 0 ? failure() : Behaviour.COMMIT);
                act();
                world.settle();
                if (random.nextBoolean()) {
                    world.advance(random.nextInt(50));
                }
            }
            checkAllTransactionsEnd();
        }

        private Behaviour failure() {
            return List.of(Behaviour.REFUSE, Behaviour.LOSE_ANSWER, Behaviour.LOSE_BATCH)
                    .get(random.nextInt(3));
        }

        private void act() {
            ModelClient client = clients.get(random.nextInt(clients.size()));
            switch (random.nextInt(200)) {
                case 0 -> changeLeader();
                case 1 -> client.restart();
                case 2 -> world.advance(random.nextInt(3_000));
                default -> client.step();
            }
        }

        /** This broker is elected again, sometimes after another broker has led the partition. */
        private void changeLeader() {
            if (random.nextBoolean()) {
                coordinator.onResignation(0);
            }
            leaderEpoch += 1 + random.nextInt(2);
            coordinator.onElection(0, leaderEpoch);
        }

        private void checkAllTransactionsEnd() {
            world.log().behave(Behaviour.COMMIT);
            world.advance(60_000);
            assertThat(partitions.hasNoOpenTransactions())
                    .as("no partition has an open transaction")
                    .isTrue();
            var list = coordinator.list(new ListTransactionsRequestData());
            world.settle();
            assertThat(list.join().transactionStates())
                    .isNotEmpty()
                    .noneMatch(transaction -> transaction.transactionState().startsWith("Prepare")
                            || transaction.transactionState().equals("Ongoing"));
        }
    }
}
