package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.TestSeed;
import io.millrace.quorum.ratis.state.QuorumMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Promotions and demotions of observers, each interrupted by an election and by kills. {@code -Dchanges=N} runs more of them. */
@Timeout(300)
@Tag("system")
class RandomRoleChangeTest {
    private static final int CHANGES = Integer.getInteger("changes", 3);
    private static final int BROKERS = 3;

    @Test
    void commitsAfterEachInterruptedChange(@TempDir Path directory) throws Exception {
        Random random = new Random(TestSeed.next());
        try (TestQuorum group = new TestQuorum(directory)) {
            group.createCluster(FeatureLevel.LATEST);
            group.join(1, 2);
            for (int i = 1; i <= CHANGES; i++) {
                interruptChange(group, random);
                TestQuorum.apply(group.log(random.nextInt(BROKERS)), new AllocateProducerIds(0, 1));
                assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(i);
            }
        }
    }

    private static void interruptChange(TestQuorum group, Random random) throws Exception {
        int leader = group.leader();
        QuorumMembership membership = group.log(leader).membership();
        List<QuorumMember> to =
                withOtherRole(group, membership.members(), (leader + 1 + random.nextInt(BROKERS - 1)) % BROKERS);
        QuorumMembership last = group.log(random.nextInt(BROKERS)).membership();

        group.slowDown(Duration.ofMillis(20), TestQuorum.FAST);
        var change = membership.change(to).exceptionally(interrupted -> null);
        ConditionFactory promptly = await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1));
        promptly.until(() -> change.isDone() || last.isChanging());
        if (random.nextBoolean()) { // a change has two entries
            promptly.until(() -> change.isDone() || !membership.isChanging());
        }
        for (int broker = 0; broker < BROKERS; broker++) {
            group.isolate(broker);
        }
        group.slowDown(Duration.ZERO, TestQuorum.FAST);
        await("the end of the change or the leadership").until(() -> change.isDone() || !membership.isLeader());
        change.get(60, TimeUnit.SECONDS);
        for (int broker = 0; broker < BROKERS; broker++) {
            if (random.nextBoolean()) {
                group.kill(broker);
                group.restart(broker);
            }
        }
        group.heal();
    }

    private static List<QuorumMember> withOtherRole(TestQuorum group, List<QuorumMember> members, int broker)
            throws IOException {
        QuorumMember voter = group.member(broker);
        List<QuorumMember> changed = new ArrayList<>(members);
        changed.removeIf(member -> member.peer().equals(voter.peer()));
        if (!members.contains(voter)) {
            changed.add(voter);
        }
        return changed;
    }
}
