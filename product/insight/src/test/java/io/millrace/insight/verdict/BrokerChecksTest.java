package io.millrace.insight.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.ActivityRows.DiskRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BrokerChecksTest {
    private final List<String> findings = new ArrayList<>();
    private final Diagnosis diagnosis = new Diagnosis(finding -> findings.add(finding.level() + " " + finding.text()));

    private static BrokerRow broker(int id, long clockMs, long expiryDay) {
        return new BrokerRow(id, clockMs, "", "", TimeUnit.DAYS.toMillis(expiryDay), 0, 0, 0, "", "", "", 0, 0, "");
    }

    @Test
    void doesNotMistakeASlowResponseForAWrongClock() {
        diagnosis.check(
                "clocks",
                () -> BrokerChecks.clocks(
                        diagnosis,
                        List.of(broker(1, 105_000, 0), broker(2, 70_000, 0)),
                        100_000,
                        110_000,
                        "this machine's"));

        assertThat(findings).containsExactly("WARNING The clock of broker 2 is 30 s behind this machine's.");
    }

    @Test
    void reportsExpiredAndExpiringCertificates() {
        diagnosis.check(
                "certificates",
                () -> BrokerChecks.certificates(
                        diagnosis,
                        List.of(broker(1, 0, 9), broker(2, 0, 15), broker(3, 0, 99)),
                        TimeUnit.DAYS.toMillis(10)));

        assertThat(findings)
                .containsExactly(
                        "ERROR A certificate of broker 1 has expired.",
                        "WARNING A certificate of broker 2 expires in 5 days.");
    }

    @Test
    void warnsOfAFillingDiskOnlyWithALongTrend() {
        diagnosis.check(
                "disks",
                () -> BrokerChecks.disks(
                        diagnosis,
                        List.of(
                                new DiskRow(1, "a", true, false, 100, 50, 0, 1, 60, 7_200),
                                new DiskRow(1, "b", true, false, 100, 50, 0, 1, 900, 7_200))));

        assertThat(findings)
                .containsExactly("WARNING The disk with b of broker 1 will be full in 2 h at its present growth.");
    }

    @Test
    void namesClocksThatTheBrokersThemselvesDoubt() {
        long hour = TimeUnit.HOURS.toMillis(1);
        List<BrokerRow> brokers = List.of(
                new BrokerRow(1, 0, "", "", 0, 0, 0, 0, "", "", "", -7 * hour, 0, ""),
                new BrokerRow(2, 0, "", "", 0, 0, 0, 0, "", "", "", 7 * hour, hour, ""),
                new BrokerRow(3, 0, "", "", 0, 0, 0, 0, "", "", "", 0, hour, ""));

        diagnosis.check("clocks", () -> BrokerChecks.clocks(diagnosis, brokers, 0, 0, "this machine's"));

        assertThat(findings)
                .satisfiesExactly(
                        behind -> assertThat(behind).contains("WARNING", "broker 1 is 7 h", "behind the time"),
                        jumped -> assertThat(jumped).contains("WARNING", "broker 2 has jumped forward by 7 h"));
    }
}
