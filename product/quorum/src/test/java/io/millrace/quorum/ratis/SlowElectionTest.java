package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@Tag("system")
class SlowElectionTest {
    /** Longer than any configured election timeout. */
    private static final Duration FLUSH = TestQuorum.FAST.electionMax().plusMillis(50);

    @Test
    void replacesAStoppedLeaderWithoutWaitingForTheTimeout(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            startWithoutTimeouts(group);
            group.block(0, 2); // the first voter wins only with the longest log
            assertThat(group.allocate(1)).isZero();
            group.kill(0);
            assertThat(group.allocate(2)).isEqualTo(1);
        }
    }

    /** A leader that steps down holds the server's lock while it waits for its appenders. */
    @Test
    void stopsAppendersUnderTheServerLockAfterAResponseWithANewerTerm(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            startWithoutTimeouts(group);
            RaftNode leader = group.raft(0).orElseThrow();
            long term = leader.view().term();
            synchronized (leader.division()) {
                await("a response with a newer term").until(() -> {
                    group.raft(1).orElseThrow().startElection(group.peer(0));
                    leader.appenders().announceCommit();
                    return leader.appenders().highestFollowerTerm() > term;
                });
                assertThat(leader.appenders().running())
                        .hasSize(2)
                        .allSatisfy(
                                appender -> assertThat(appender.stopAsync()).succeedsWithin(Duration.ofSeconds(20)));
            }
            await("the newer term").until(() -> leader.view().term() > term);
        }
    }

    private static void startWithoutTimeouts(TestQuorum group) throws Exception {
        Duration never = Duration.ofMinutes(10);
        Duration call = Duration.ofMinutes(1);
        group.slowDown(
                Duration.ZERO,
                new RatisSettings.Timing(
                        never,
                        never.multipliedBy(2),
                        TestQuorum.FAST.firstElectionMin(),
                        TestQuorum.FAST.firstElectionMax(),
                        call,
                        call,
                        never,
                        call));
        group.createCluster(FeatureLevel.LATEST);
        group.join(1, 2);
        group.awaitSameImage();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void electsALeaderAlthoughVotesTakeLongerThanTheTimeout(int slowVoters, @TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            group.createCluster(FeatureLevel.LATEST);
            group.join(1, 2);
            assertThat(group.allocate(0)).isZero();
            int leader = group.leader();
            for (int i = 1; i <= slowVoters; i++) {
                group.delayFlushes((leader + i) % 3, FLUSH);
            }

            group.kill(leader);

            assertThat(group.allocate((leader + 1) % 3)).isEqualTo(1);
        }
    }
}
