package io.millrace.connect.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestartGuardTest {
    private static final long HOUR_MS = 3_600_000;

    private final RestartGuard guard = new RestartGuard();

    private static TaskFailure failure(int task, long run, String error) {
        return TaskFailure.of(task, new TaskRun(run, true, true, true), error, error);
    }

    private static Position at(Map<String, ?> offset) {
        return Position.of(List.of(new ConnectorOffset(Map.of("server", "shop"), offset)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | false | java.sql.SQLException: wrong password                | false
            true  | false | java.sql.SQLException: value too long                | true
            true  | false | java.net.SocketTimeoutException: Read timed out      | true
            true  | false | Caused by: java.net.ConnectException                 | false
            true  | false | PSQLException: the database system is starting up    | false
            true  | false | org.apache.kafka.common.errors.TimeoutException      | false
            true  | false | org.apache.kafka.connect.errors.ConnectException: no | true
            true  | true  | Caused by: java.net.ConnectException                 | true
            true  | false | a.ConnectException: java.net.UnknownHostException: h | false
            true  | false | a.HttpException: 503 Service Unavailable             | false
            true  | false | a.SQLException: too long: "Connection refused"       | true
            true  | false | a.SQLException: bad row (java.net.ConnectException)  | true
            true  | false | a.ConnectException: too long: up Connection refused  | true
            """)
    void expectsARepetitionOnlyOfRecordsThatMayHaveArrived(boolean had, boolean stored, String trace, boolean repeats) {
        assertThat(TaskFailure.of(0, new TaskRun(1, true, had, stored), "", trace)
                        .mayRepeat())
                .isEqualTo(repeats);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java.sql.BatchUpdateException: VALUES ('Failed\n\tat a.B.c\nCaused by: java.net.ConnectException\n') was aborted",
                "a.Failure\n\tat a.B.c\nCaused by: a.errors.DataException: Failed\n\tat a.B.c\nCaused by: java.net.ConnectException",
                "a.Failure: too long: request failed\njava.net.ConnectException: x\n\tat a.B.c",
                "a.Failure: too long: request failed\nCaused by: java.net.ConnectException: x\n\tat a.B.c"
            })
    void takesNoStackTraceInARefusedRowForAnOutage(String trace) {
        assertThat(TaskFailure.of(0, new TaskRun(1, true, true, false), "", trace)
                        .mayRepeat())
                .isTrue();
    }

    @Test
    void findsAnOutageAmongTheCauses() {
        var trace = new StringWriter();
        new IllegalStateException("two\nlines", new IOException("failed", new ConnectException()))
                .printStackTrace(new PrintWriter(trace));

        assertThat(TaskFailure.of(0, new TaskRun(1, true, true, false), "", trace.toString())
                        .isOutage())
                .isTrue();
    }

    @Test
    void restartsASinkThatAdvancesBetweenTwoRestartsOfItsDatabase() {
        for (int run = 0; run < 2; run++) {
            assertThat(guard.refusal(
                            run * 60_000L, failure(0, run, "This connection has been closed."), at(Map.of("lsn", run))))
                    .isEmpty();
        }
    }

    @Test
    void endsTheRestartsAlsoIfOffsetsAndErrorsDifferInEachRun() {
        for (int run = 0; run < 4; run++) {
            assertThat(guard.refusal(
                            run * 60_000L, failure(0, run, "Request " + "f".repeat(run)), at(Map.of("lsn", run))))
                    .isEmpty();
        }

        assertThat(guard.refusal(240_000, failure(0, 4, "Request a"), at(Map.of("lsn", 4))))
                .contains("5 times in a row");
        assertThat(guard.refusal(HOUR_MS, failure(0, 5, "Request b"), at(Map.of("lsn", 5))))
                .isEmpty();
    }

    @Test
    void countsEachRunOfEachTaskOnce() {
        assertThat(guard.refusal(0, failure(0, 1, "a"), Position.NONE)).isEmpty();
        assertThat(guard.refusal(1, failure(0, 1, "a"), Position.NONE)).isEmpty();
        assertThat(guard.refusal(2, failure(1, 2, "a"), Position.NONE)).isEmpty();
        assertThat(guard.refusal(HOUR_MS, failure(0, 3, "b"), Position.NONE)).contains("task 0", "same position");
    }

    @Test
    void takesAllAttemptsOfASnapshotAsOnePosition() {
        assertThat(guard.refusal(0, failure(0, 1, "a"), at(Map.of("snapshot", "INITIAL", "lsn", 1))))
                .isEmpty();
        assertThat(guard.refusal(HOUR_MS, failure(0, 2, "a"), at(Map.of("snapshot", "INITIAL", "lsn", 2))))
                .contains("same position");
        assertThat(guard.refusal(
                        2 * HOUR_MS,
                        failure(0, 3, "a"),
                        at(Map.of("snapshot", "INITIAL", "snapshot_completed", true, "lsn", 3))))
                .isEmpty();
    }

    @Test
    void refusesAfterProgressOnlyIfTheSameErrorReturnsSoon() {
        assertThat(guard.refusal(0, failure(0, 1, "Row 7 is bad"), at(Map.of("lsn", 1))))
                .isEmpty();
        assertThat(guard.refusal(HOUR_MS, failure(0, 2, "Row 8 is bad"), at(Map.of("lsn", 2))))
                .isEmpty();
        assertThat(guard.refusal(HOUR_MS + 1, failure(0, 3, "Row 10 is bad"), at(Map.of("lsn", 3))))
                .contains("same error");
        assertThat(guard.refusal(HOUR_MS + 2, failure(0, 4, "Deadlock"), at(Map.of("lsn", 4))))
                .isEmpty();
    }

    @Test
    void restartsASourceThatAdvancesBetweenOutages() {
        for (int run = 0; run < 9; run++) {
            assertThat(guard.refusal(
                            run, failure(0, run, "a.SQLException: Connection refused"), at(Map.of("lsn", run))))
                    .isEmpty();
        }
    }
}
