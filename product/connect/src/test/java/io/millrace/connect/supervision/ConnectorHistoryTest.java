package io.millrace.connect.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.connector.ConnectorReport;
import io.millrace.api.connector.ConnectorReport.Part;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.connect.supervision.ConnectorHistory.Repeatable;
import io.millrace.connect.supervision.SourceProgress.Counters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Checks the history together with the verdict that follows from it. */
class ConnectorHistoryTest {
    private static final Part RUNNING = new Part(0, "RUNNING", "a:1", true, "");
    private static final Part FAILED = new Part(0, "FAILED", "a:1", true, "Connection refused");
    private static final Part PAUSED = new Part(0, "PAUSED", "a:1", true, "");
    private static final TopicPartition FIRST = new TopicPartition("t", 0);
    private static final TopicPartition SECOND = new TopicPartition("t", 1);

    private ConnectorHistory history = new ConnectorHistory(OptionalLong.empty(), true);
    private List<Repeatable> failures = List.of();

    private ConnectorVerdict verdict(long seconds, long reportAgeMs, Map<TopicPartition, Long> backlog, Part... parts) {
        List<Part> all = List.of(parts);
        history.observe(seconds * 1000, all, backlog, failures);
        return ConnectorVerdict.of(
                new ConnectorReport.Connector(
                        "c",
                        "sink",
                        Map.of(),
                        parts[0],
                        all.subList(1, all.size()),
                        "g",
                        0,
                        ConnectorReport.Skipped.NONE,
                        history.at(seconds * 1000),
                        List.of()),
                reportAgeMs);
    }

    private String state(long seconds, Part... parts) {
        return verdict(seconds, 0, Map.of(), parts).state();
    }

    private String state(long seconds, Map<TopicPartition, Long> backlog) {
        return verdict(seconds, 0, backlog, RUNNING, RUNNING).state();
    }

    private List<Long> restartSeconds(long from, long to) {
        return LongStream.range(from, to)
                .filter(second -> history.observe(second * 1000, List.of(RUNNING, FAILED), Map.of(), failures))
                .boxed()
                .toList();
    }

    @Test
    void doublesThePauseBetweenRestartsUpToAMinuteAndForgetsOldFailures() {
        assertThat(restartSeconds(0, 200)).containsExactly(2L, 7L, 16L, 33L, 66L, 127L, 188L);
        state(200, RUNNING, RUNNING);
        assertThat(restartSeconds(600, 604)).containsExactly(602L);
    }

    private void failRun(long run, Optional<Position> position) {
        failures = List.of(new Repeatable(new TaskFailure(0, new TaskRun(run, true, true, true), "", false), position));
    }

    @Test
    void leavesATaskFailedThatFailsAgainAtTheSamePosition() {
        failRun(1, Optional.of(Position.NONE));
        assertThat(restartSeconds(0, 3)).containsExactly(2L);
        failRun(2, Optional.of(Position.NONE));
        assertThat(restartSeconds(3, 1_000)).isEmpty();
        assertThat(verdict(1_000, 0, Map.of(), RUNNING, FAILED).action())
                .contains("task 0 has failed again at the same position", "millrace connector restart c");

        failures = List.of(); // a user has restarted it, and it has failed without a record
        assertThat(restartSeconds(1_001, 1_006)).containsExactly(1_005L);
    }

    @Test
    void waitsForThePositionBeforeARestart() {
        failRun(1, Optional.empty());
        assertThat(restartSeconds(0, 50)).isEmpty();
        failRun(1, Optional.of(Position.NONE));
        assertThat(restartSeconds(50, 53)).containsExactly(52L);
    }

    @Test
    void neverRestartsAConnectorThatTurnsRestartsOff() {
        history = new ConnectorHistory(
                OptionalLong.empty(), ConnectorVerdict.restartsAreOn(Map.of("millrace.auto.restart", "False")));

        assertThat(restartSeconds(0, 200)).isEmpty();
        assertThat(verdict(200, 0, Map.of(), RUNNING, FAILED).action()).contains("millrace.auto.restart=false");
    }

    @Test
    void staysFailedBetweenTheCrashesOfATask() {
        assertThat(state(0, RUNNING, FAILED)).isEqualTo("failed");
        assertThat(verdict(29, 0, Map.of(), RUNNING, RUNNING).problem()).isEqualTo("Connection refused");
        assertThat(state(30, RUNNING, RUNNING)).isEqualTo("running");
    }

    @Test
    void ignoresTheFailureOfAnEarlierConfiguration() {
        history = new ConnectorHistory(OptionalLong.of(0), true);

        assertThat(state(1, RUNNING, FAILED)).isEqualTo("starting");
        assertThat(state(3, RUNNING, RUNNING)).isEqualTo("running");
    }

    @Test
    void reportsMissingTasksAndWorkersAfterTheTimeToStart() {
        var orphan = new Part(0, "RUNNING", "gone:1", false, "");

        assertThat(List.of(state(0, RUNNING), state(30, RUNNING))).containsExactly("starting", "no tasks");
        assertThat(List.of(state(40, RUNNING, orphan), state(70, RUNNING, orphan)))
                .containsExactly("starting", "no worker");
        assertThat(verdict(80, 30_001, Map.of(), RUNNING, RUNNING).state()).isEqualTo("no worker");
        assertThat(verdict(90, 30_001, Map.of(), PAUSED, PAUSED).hasProblem()).isFalse();
    }

    @Test
    void findsOneStalledPartitionBesideOneThatAdvances() {
        state(0, Map.of());
        assertThat(state(1_000, Map.of(FIRST, 5L, SECOND, 5L))).isEqualTo("running");
        assertThat(state(1_121, Map.of(FIRST, 9L, SECOND, 5L))).isEqualTo("stalled");
        assertThat(state(1_122, Map.of(FIRST, 9L, SECOND, 6L))).isEqualTo("running");
    }

    @Test
    void doesNotCountAPauseAsAStall() {
        assertThat(verdict(0, 0, Map.of(FIRST, 5L), PAUSED, PAUSED).state()).isEqualTo("paused");
        assertThat(state(1_000, Map.of(FIRST, 5L))).isEqualTo("running");
    }

    @Test
    void showsOneRetryingTaskAsAProblemWithoutRestartingIt() {
        var retrying = new Part(1, Part.RETRYING, "a:1", true, "Connection refused");

        assertThat(verdict(100, 0, Map.of(), RUNNING, RUNNING, retrying))
                .extracting(ConnectorVerdict::state, ConnectorVerdict::problem)
                .containsExactly("retrying", "Connection refused");
        assertThat(history.observe(200_000, List.of(RUNNING, retrying), Map.of(), failures))
                .isFalse();
    }

    @Test
    void countsASourceAsRetryingUntilItReturnsRecordsOrAMinuteHasPassed() {
        var source = new SourceProgress(0);
        Optional<Throwable> error = Optional.of(new IllegalStateException("down"));

        source.observe(1_000, new Counters(5, 5, false), error);
        source.observe(60_999, new Counters(5, 5, false), Optional.empty());
        assertThat(source.retriedError()).isEqualTo(error);
        source.observe(61_000, new Counters(5, 5, false), Optional.empty());
        assertThat(source.retriedError()).isEmpty();

        source.observe(62_000, new Counters(5, 5, false), error);
        source.observe(63_000, new Counters(6, 5, true), Optional.empty());
        assertThat(source.retriedError()).isEmpty();
    }

    @Test
    void measuresTheWaitOfASourceFromItsFirstPendingRecordOrLastWrite() {
        var source = new SourceProgress(0);

        source.observe(500_000, new Counters(5, 0, true), Optional.empty());
        source.observe(507_000, new Counters(9, 0, true), Optional.empty());
        assertThat(source.waitedMs(507_000)).isEqualTo(7_000);
        source.observe(508_000, new Counters(9, 5, true), Optional.empty());
        assertThat(source.waitedMs(508_000)).isZero();
    }

    @Test
    void summarizesATraceByItsInnerCauses() {
        assertThat(ErrorSummary.of("""
                org.apache.kafka.connect.errors.ConnectException: Exiting WorkerSinkTask
                \tat a.B.c(B.java:1)
                Caused by: org.postgresql.util.PSQLException: Cannot reach db:5432.
                  Hint: start it
                \t... 3 more
                Caused by: java.net.ConnectException: Connection refused
                """)).isEqualTo("Cannot reach db:5432. Hint: start it Cause: Connection refused");
    }
}
