package io.millrace.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreFindingTest {
    private static StoreRow row(int broker, String problem, String error, long ageMs, long intervalMs) {
        return new StoreRow(
                broker, "s3://logs", false, problem, 0, 0, 0, 0, error, error, "", ageMs, intervalMs, error, "");
    }

    @Test
    void namesEachCauseOnceWithItsBrokers() {
        List<StoreFinding> found = StoreFinding.of(List.of(
                row(0, "No bucket", "Follows from it", -1, 0),
                row(1, "", "Slow.", -1, 0),
                row(2, "No bucket", "", -1, 0)));

        assertThat(found)
                .extracting(StoreFinding::text)
                .containsExactly(
                        "The object store does not work for brokers 0, 2. No bucket",
                        "Uploads or deletions fail on broker 1. Slow",
                        "A read of remote records has failed in the last hour on broker 1. Slow",
                        "The last restore point has failed or is incomplete on broker 1. Slow");
        assertThat(found).extracting(StoreFinding::isError).containsExactly(true, false, false, false);
    }

    @ParameterizedTest
    @CsvSource({"960000,300000,1", "840000,300000,0", "960000,0,0", "60000,1000,0", "-1,300000,0"})
    void warnsOfRestorePointThatIsThreeIntervalsOld(long ageMs, long intervalMs, int warnings) {
        assertThat(StoreFinding.of(List.of(row(0, "", "", ageMs, intervalMs)))).hasSize(warnings);
    }
}
