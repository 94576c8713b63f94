package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.TestSeed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Random commands on all brokers, while brokers are killed or isolated, and leadership is transferred. {@code -Dcommands=N} runs longer. */
@Timeout(300)
@Tag("system")
class RandomQuorumTest {
    private static final int COMMANDS = Integer.getInteger("commands", 400);
    private static final int DISTURBANCE_INTERVAL = 100;
    private static final int MAX_PENDING = 20;

    @TempDir
    private Path directory;

    private final List<CompletableFuture<Applied>> submitted = new ArrayList<>();
    private final List<Integer> disturbances = new ArrayList<>();
    private int killed = -1;

    @Test
    void appliesEachAcknowledgedCommandOnceOnAllBrokers() throws Exception {
        long seed = TestSeed.next();
        Random random = new Random(seed);
        try (TestQuorum group = new TestQuorum(directory)) {
            group.createCluster(FeatureLevel.LATEST);
            group.join(1, 2);
            long before = group.awaitSameImage().version();
            run(group, random);
            verify(group.awaitSameImage(), before, seed);
        }
    }

    private void run(TestQuorum group, Random random) throws Exception {
        RandomCommands commands = new RandomCommands(random.nextLong());
        for (int i = 0; i < COMMANDS; i++) {
            if (i % DISTURBANCE_INTERVAL == DISTURBANCE_INTERVAL / 2) {
                disturb(group, random);
            } else if (i % DISTURBANCE_INTERVAL == DISTURBANCE_INTERVAL - 1) {
                repair(group);
            }
            List<RatisMetadataLog> running = group.running();
            RatisMetadataLog log = running.get(random.nextInt(running.size()));
            submitted.add(log.submit(commands.next(log.image())));
            if (i >= MAX_PENDING) {
                awaitCompletion(submitted.get(i - MAX_PENDING));
            }
        }
        repair(group);
        for (CompletableFuture<Applied> each : submitted) {
            awaitCompletion(each);
        }
    }

    private static void awaitCompletion(CompletableFuture<Applied> each) throws Exception {
        try {
            each.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            // commands of a killed broker fail, but may have been applied
        }
    }

    private void disturb(TestQuorum group, Random random) throws Exception {
        int leader = group.leader();
        if (disturbances.isEmpty()) { // even a short run has each kind
            disturbances.addAll(List.of(0, 1, 2, 3));
            Collections.shuffle(disturbances, random);
        }
        switch (disturbances.removeLast()) {
            case 0 -> kill(group, leader);
            case 1 -> kill(group, (leader + 1) % 3);
            case 2 -> {
                // its pending commands are sent again after the partition
                group.isolate(leader);
                group.heal();
            }
            default -> {
                var _ = group.log(leader).membership().transferLeadership(group.peer((leader + 2) % 3));
            }
        }
    }

    private void kill(TestQuorum group, int broker) throws Exception {
        group.kill(broker);
        killed = broker;
    }

    private void repair(TestQuorum group) throws Exception {
        if (killed >= 0) {
            group.restart(killed);
            killed = -1;
        }
    }

    private void verify(ClusterImage end, long before, long seed) {
        List<Applied> acknowledged = submitted.stream()
                .filter(future -> !future.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
        long changes = acknowledged.stream()
                .filter(applied -> !(applied.result() instanceof CommandResult.Refused))
                .count();
        long failed = (long) submitted.size() - acknowledged.size();
        assertThat(end.version() - before)
                .as("-Dseed=%d: %d changes acknowledged, %d failed", seed, changes, failed)
                .isBetween(changes, changes + failed);
        assertThat(failed).as("-Dseed=%d", seed).isLessThan(COMMANDS / 4);
        List<CommandResult.ProducerIds> blocks = acknowledged.stream()
                .map(Applied::result)
                .filter(CommandResult.ProducerIds.class::isInstance)
                .map(CommandResult.ProducerIds.class::cast)
                .sorted(Comparator.comparingLong(CommandResult.ProducerIds::first))
                .toList();
        long next = 0;
        for (CommandResult.ProducerIds block : blocks) {
            assertThat(block.first())
                    .as("-Dseed=%d: no producer id allocated twice", seed)
                    .isGreaterThanOrEqualTo(next);
            next = block.first() + block.count();
        }
    }
}
