package io.millrace.insight.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.StoreRow;
import io.millrace.insight.verdict.Diagnosis.Finding;
import io.millrace.insight.verdict.Diagnosis.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreChecksTest {
    private static StoreRow row(int broker, String problem, String error, long ageMs, long intervalMs) {
        return new StoreRow(
                broker,
                "s3://logs",
                false,
                problem,
                0,
                0,
                0,
                0,
                error,
                error,
                "",
                ageMs,
                intervalMs,
                error,
                "",
                "",
                "");
    }

    private static List<Finding> findings(List<StoreRow> rows) {
        List<Finding> found = new ArrayList<>();
        StoreChecks.problems(new Diagnosis(found::add), rows);
        return found;
    }

    @Test
    void namesEachCauseOnceWithItsBrokers() {
        List<Finding> found = findings(List.of(
                row(0, "No bucket", "Follows from it", -1, 0),
                row(1, "", "Slow.", -1, 0),
                row(2, "No bucket", "", -1, 0)));

        assertThat(found)
                .extracting(Finding::text)
                .containsExactly(
                        "The object store does not work for brokers 0, 2. No bucket.",
                        "Uploads or deletions fail on broker 1. Slow.",
                        "A read of remote records has failed in the last hour on broker 1. Slow.",
                        "The last restore point has failed or is incomplete on broker 1. Slow.");
        assertThat(found)
                .extracting(Finding::level)
                .containsExactly(Level.ERROR, Level.WARNING, Level.WARNING, Level.WARNING);
    }

    @ParameterizedTest
    @CsvSource({"960000,300000,1", "840000,300000,0", "960000,0,0", "60000,1000,0", "-1,300000,0"})
    void warnsOfRestorePointThatIsThreeIntervalsOld(long ageMs, long intervalMs, int warnings) {
        assertThat(findings(List.of(row(0, "", "", ageMs, intervalMs)))).hasSize(warnings);
    }
}
