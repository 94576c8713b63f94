package io.millrace.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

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
            group.block(0, 2); // the first voter wins only with the longest log
            assertThat(group.allocate(1)).isZero();
            group.kill(0);
            assertThat(group.allocate(2)).isEqualTo(1);
        }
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
