package io.millrace.metadata.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgreedTimeTest {
    private static final long NOON_MS = 1_800_000_000_000L;
    private static final List<Integer> VOTERS = List.of(1, 2, 3);

    private final ClockReports reports = new ClockReports();
    private long elapsedMs;
    private long machineErrorMs;
    private final ClusterClock clock = new ClusterClock(() -> NOON_MS + elapsedMs + machineErrorMs, this::nanos);

    private long nanos() {
        return Duration.ofMillis(elapsedMs).toNanos();
    }

    private Optional<MajorityTime> answer(int brokerId, long errorMs) {
        return reports.add(brokerId, NOON_MS + elapsedMs + errorMs, false, VOTERS, nanos());
    }

    /** Returns the agreed time. */
    private Optional<Long> report(int brokerId, long errorMs) {
        return answer(brokerId, errorMs).filter(MajorityTime::isAgreed).map(MajorityTime::timeMs);
    }

    @Test
    void clocksThatDifferGiveTheLatestTimeThatAMajorityHasReached() {
        assertThat(answer(1, 7_200_000)).isEmpty();
        assertThat(answer(2, 0)).hasValue(new MajorityTime(NOON_MS, false));
        assertThat(answer(3, 3_600_000)).hasValue(new MajorityTime(NOON_MS + 3_600_000, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT7H", "-PT7H", "P3650D", "-P3650D"})
    void oneWrongClockDoesNotChangeTheAgreedTime(Duration error) {
        assertThat(report(1, error.toMillis())).isEmpty();
        assertThat(report(2, 0)).as("two clocks that differ").isEmpty();
        elapsedMs += 1_000;

        assertThat(report(3, 0)).hasValue(NOON_MS + 1_000);
        assertThat(report(1, error.toMillis())).hasValue(NOON_MS + 1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT7H", "-PT7H"})
    void voterThatHasKeptTheAgreedTimeOutvotesAnother(Duration error) {
        assertThat(reports.add(1, NOON_MS, true, VOTERS, nanos())).isEmpty();

        assertThat(report(2, error.toMillis())).hasValue(NOON_MS);
    }

    @Test
    void clockIsConfirmedWhileItContinuesAnAgreementOfSeveral() {
        clock.configure(0, true);
        assertThat(clock.isConfirmed(NOON_MS)).as("before an agreement").isFalse();
        clock.agreed(NOON_MS);
        assertThat(clock.isConfirmed(NOON_MS)).isTrue();
        assertThat(clock.isConfirmed(NOON_MS + 3_600_000)).as("after a jump").isFalse();

        clock.configure(0, false);

        assertThat(clock.isConfirmed(NOON_MS)).as("too few brokers").isFalse();
    }

    @Test
    void observersAndOldReportsDoNotCount() {
        report(1, 0);
        assertThat(report(4, 0)).isEmpty();
        elapsedMs += 11_000;

        assertThat(report(2, 0)).isEmpty();
        assertThat(report(3, 0)).isPresent();
    }

    @Test
    void followsAMajorityWhoseClocksAreSet() {
        VOTERS.forEach(voter -> report(voter, 0));

        assertThat(report(1, 3_600_000)).hasValue(NOON_MS);
        assertThat(report(2, 3_600_000)).hasValue(NOON_MS + 3_600_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT7H", "-PT7H", "P3650D", "-P3650D"})
    void clockIgnoresAJumpOfTheMachineWithoutAFurtherAgreement(Duration error) {
        clock.agreed(NOON_MS);
        elapsedMs += Duration.ofDays(2).toMillis();
        machineErrorMs = error.toMillis();

        assertThat(clock.millis()).isEqualTo(NOON_MS + elapsedMs);
        assertThat(clock.errorMs()).isEqualTo(error.toMillis());
    }

    @Test
    void clockUsesTheMachineWithinTheToleranceAndBeforeAnAgreement() {
        machineErrorMs = 3_600_000;
        assertThat(clock.millis()).isEqualTo(NOON_MS + 3_600_000);

        clock.agreed(NOON_MS);
        machineErrorMs = ClusterClock.TOLERANCE_MS;
        assertThat(clock.millis()).isEqualTo(NOON_MS + ClusterClock.TOLERANCE_MS);
    }
}
