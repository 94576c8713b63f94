package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Broker 1 leads in epoch 3. */
class LeaderAndEpochTest {
    private final LeaderAndEpoch leader = new LeaderAndEpoch(1, image(1, 3));

    @Test
    void leadershipContinuesInNewEpochWithSameLeader() {
        LeaderAndEpoch next = leader.next(image(1, 4));

        assertThat(next.hasLedSince(3)).isTrue();
        assertThat(next.hasLedSince(2)).isFalse();
    }

    @Test
    void followerKeepsNothingOfEarlierLeadership() {
        LeaderAndEpoch follower = leader.next(image(2, 4));

        assertThat(follower).isEqualTo(new LeaderAndEpoch(1, image(2, 4)));
        assertThat(follower.hasLedSince(4)).isFalse();
    }

    @Test
    void leadershipStartsAgainAfterAnotherLeader() {
        LeaderAndEpoch again = leader.next(image(2, 4)).next(image(1, 5));

        assertThat(again.hasLedSince(5)).isTrue();
        assertThat(again.hasLedSince(4)).isFalse();
    }

    private static PartitionImage image(int leaderId, int leaderEpoch) {
        return new PartitionImage(List.of(1, 2), List.of(1, 2), leaderId, leaderEpoch, leaderEpoch);
    }
}
