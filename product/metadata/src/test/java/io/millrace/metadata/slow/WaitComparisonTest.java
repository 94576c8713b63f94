package io.millrace.metadata.slow;

import static io.millrace.metadata.slow.WaitComparison.LIGHT_BYTES_PER_SECOND;
import static io.millrace.metadata.slow.WaitComparison.STUCK_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.SlowBrokers.Evidence;
import io.millrace.metadata.SlowBrokers.Symptom;
import io.millrace.metadata.slow.WaitComparison.Limit;
import io.millrace.metadata.slow.WaitComparison.Outlier;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Judges broker 0. A wait is too long from 40 ms on, if it is also three times that of the others. */
class WaitComparisonTest {
    private final Map<Integer, WorkReport> reports = new HashMap<>();

    /** @param waitMs by replica; the broker's own id stands for its flush */
    private void report(int id, Map<Integer, Long> waitMs) {
        report(id, 0, 0, waitMs);
    }

    private void report(int id, long diskLoad, long networkLoad, Map<Integer, Long> waitMs) {
        reports.put(id, new WorkReport(id, false, diskLoad, networkLoad, waitMs, Set.of()));
    }

    private Optional<Evidence> evidence(Integer... demoted) {
        return new WaitComparison(reports, Set.of())
                .judge(0, new Limit(40, 3), Set.of(demoted))
                .map(Outlier::evidence);
    }

    @Test
    void findsAFlushThatTakesThreeTimesAsLongAsTheOthers() {
        report(1, Map.of(1, 20L));
        report(0, Map.of(0, 59L));
        assertThat(evidence()).isEmpty();

        report(0, Map.of(0, 60L));
        assertThat(evidence()).contains(new Evidence(Symptom.DISK, 60, 20));
    }

    @Test
    void doesNotExcuseASlowFlushWithNetworkLoad() {
        report(0, 0, 100 * LIGHT_BYTES_PER_SECOND, Map.of(0, 100L));
        report(1, Map.of(1, 2L));

        assertThat(evidence()).contains(new Evidence(Symptom.DISK, 100, 2));
    }

    @Test
    void comparesOnlyWithBrokersThatHaveAboutHalfTheLoadOrMore() {
        report(1, 10_000_000, 0, Map.of(1, 2L));
        report(0, 20_000_000 + LIGHT_BYTES_PER_SECOND, 0, Map.of(0, 100L));
        assertThat(evidence()).isPresent();

        report(0, 20_000_001 + LIGHT_BYTES_PER_SECOND, 0, Map.of(0, 100L));
        assertThat(evidence()).isEmpty();
    }

    @Test
    void ignoresTheWaitsOfOtherDemotedBrokers() {
        report(0, Map.of(0, 100L));
        report(1, Map.of(1, 100L));
        report(2, Map.of(2, 2L));

        assertThat(evidence()).isEmpty();
        assertThat(evidence(1)).contains(new Evidence(Symptom.DISK, 100, 2));
        assertThat(evidence(0, 1)).contains(new Evidence(Symptom.DISK, 100, 2));
    }

    @Test
    void namesTheLongestWaitForAFollower() {
        report(1, Map.of(0, 100L, 2, 5L));
        report(2, Map.of(0, 300L));
        report(3, Map.of(0, 200L));

        assertThat(evidence()).contains(new Evidence(Symptom.FOLLOWER, 300, 5));
    }

    @Test
    void doesNotCountShortWaitsBesideALongOne() {
        report(0, Map.of(0, 39L, 1, 100L, 2, 39L));
        report(1, Map.of(1, 2L, 2, 5L));

        assertThat(evidence()).isEmpty();
    }

    /** Broker 2 has sent no report. */
    @Test
    void blamesALeaderThatWaitsThreeTimesAsLongAsItsFollowersFlush() {
        report(1, Map.of(1, 20L, 2, 5L));
        report(0, Map.of(1, 59L, 2, 50L));
        assertThat(evidence()).isEmpty();

        report(0, Map.of(1, 60L, 2, 50L));
        assertThat(evidence()).contains(new Evidence(Symptom.LEADER, 60, 5));
    }

    @Test
    void blamesTheOnlyLeaderIfItIsStuckUnderALightLoad() {
        report(0, 0, LIGHT_BYTES_PER_SECOND, Map.of(1, STUCK_MS, 2, STUCK_MS));
        assertThat(evidence()).contains(new Evidence(Symptom.LEADER, STUCK_MS, Evidence.NO_COMPARISON));

        report(0, 0, LIGHT_BYTES_PER_SECOND + 1, Map.of(1, STUCK_MS, 2, STUCK_MS));
        assertThat(evidence()).isEmpty();
    }

    @Test
    void doesNotBlameTheOnlyLeaderForItsOnlyFollower() {
        report(0, Map.of(1, STUCK_MS));

        assertThat(evidence()).isEmpty();
    }
}
