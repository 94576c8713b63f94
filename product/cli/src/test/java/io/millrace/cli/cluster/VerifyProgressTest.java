package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.VerifyRow;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerifyProgressTest {
    private final VerifyProgress progress = new VerifyProgress();

    private void report(List<Integer> missing, VerifyRow... rows) {
        progress.add(new ActivityReport<>(List.of(rows), missing, false));
    }

    private static VerifyRow row(int broker, int finishedLogs) {
        return new VerifyRow(broker, 2, finishedLogs, 0, 0, 0, "", 0, List.of());
    }

    @Test
    void reportsABrokerThatStopsAnsweringAsNotChecked() {
        report(List.of(), row(1, 2), row(2, 1));
        report(List.of(1, 2));
        report(List.of(1, 2));
        assertThat(progress.hasEnded()).isFalse();

        report(List.of(1, 2));

        assertThat(progress.hasEnded()).isTrue();
        assertThat(progress.results())
                .extracting(row -> row.failure().isEmpty())
                .containsExactly(true, false);
    }

    @Test
    void waitsForABrokerThatAnswersAgain() {
        for (int i = 0; i < 3; i++) {
            report(List.of(1));
            report(List.of(), row(1, 1));
            assertThat(progress.hasEnded()).isFalse();
        }
        report(List.of(), row(1, 2));
        assertThat(progress.results()).containsExactly(row(1, 2));
    }
}
