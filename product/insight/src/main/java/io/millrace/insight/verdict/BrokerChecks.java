package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.ActivityRows.DiskRow;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Checks the activity reports of the brokers. */
public record BrokerChecks(Diagnosis diagnosis, CheckedReports reports) {
    private static final long CLOCK_DIFFERENCE_MS_MAX = 2_000;
    private static final Duration RENEWAL = Duration.ofDays(30);
    private static final Duration FORECAST = Duration.ofDays(1);
    /** A shorter trend is mostly noise. */
    private static final Duration TREND_MIN = Duration.ofMinutes(10);

    private static final String MAKE_ROOM =
            "Add space, or purge large topics or shorten their retention: 'millrace topic top --by size'.";

    /** @param fenced the brokers that another check has reported as down */
    void run(Set<Integer> fenced) {
        ClusterFacts facts = reports.facts();
        IntPredicate selected = reports.selected();
        List<BrokerRow> brokers = new ArrayList<>();
        long askedMs = facts.nowMs();
        diagnosis.check("readiness", () -> {
            ActivityReport<BrokerRow> report = reports.read(Subject.BROKERS, BrokerRow.class);
            report.rows().stream().filter(row -> selected.test(row.broker())).forEach(brokers::add);
            diagnosis.addForBrokers(
                    Level.WARNING,
                    "Brokers that sent no report",
                    report.missingBrokers().stream().filter(id -> selected.test(id) && !fenced.contains(id)),
                    "Start them if they are down. Otherwise check their version, and that the other brokers can reach them.");
            reports.skip(
                    report.missingBrokers().stream().filter(fenced::contains).toList());
            brokers.forEach(this::readiness);
            return "Every broker is ready.";
        });
        long answeredMs = facts.nowMs();
        Map<String, Diagnosis.Check> checks = new LinkedHashMap<>();
        checks.put("configuration", () -> configuration(brokers));
        checks.put("clocks", () -> clocks(diagnosis, brokers, askedMs, answeredMs, facts.clockName()));
        checks.put("certificates", () -> certificates(diagnosis, brokers, answeredMs));
        checks.put("tls", () -> TlsChecks.run(diagnosis, brokers));
        checks.put("disks", () -> disks(diagnosis, reports.ofSelected(Subject.DISKS, DiskRow.class, DiskRow::broker)));
        checks.put("records", () -> DamageChecks.run(diagnosis, reports, brokers));
        checks.put("object store", new StoreChecks(diagnosis, reports)::run);
        checks.forEach((name, check) -> diagnosis.check(name, brokers.isEmpty() ? this::skip : check));
    }

    private String skip() {
        diagnosis.add(Level.SKIPPED, "The state of the brokers is not known.", "");
        return "";
    }

    private void readiness(BrokerRow row) {
        if (!row.notReady().isEmpty()) {
            diagnosis.warning(
                    "Broker " + row.broker() + " is not ready. " + row.notReady(), "Stop no other broker until it is.");
        }
    }

    private String configuration(List<BrokerRow> brokers) {
        brokers.stream()
                .filter(row -> !row.ignoredKeys().isEmpty())
                .forEach(row -> diagnosis.warning(
                        "Broker " + row.broker() + ": " + row.ignoredKeys(),
                        "Remove these keys from its configuration."));
        return "Every configured key has an effect.";
    }

    /** A broker reads its clock between request and response, so only a time outside of that interval is wrong. */
    static String clocks(Diagnosis diagnosis, List<BrokerRow> brokers, long askedMs, long answeredMs, String clock) {
        for (BrokerRow row : brokers) {
            long differenceMs = Math.max(row.clockMs() - answeredMs, askedMs - row.clockMs());
            if (row.clockErrorMs() != 0) {
                wrongClock(diagnosis, row);
            } else if (differenceMs > CLOCK_DIFFERENCE_MS_MAX) {
                diagnosis.warning(
                        "The clock of broker " + row.broker() + " is " + Amounts.duration(differenceMs)
                                + (row.clockMs() > answeredMs ? " ahead of" : " behind") + ' ' + clock + '.',
                        "Synchronize both with NTP. Retention, lag in seconds and searches by time depend on the clocks.");
            }
        }
        return "The clocks agree with " + clock + '.'
                + brokers.stream()
                        .filter(row -> row.expiryWaitMs() > 0)
                        .map(row -> " Broker " + row.broker() + " was stopped for long, so its retention catches up in "
                                + Amounts.duration(row.expiryWaitMs()) + '.')
                        .collect(Collectors.joining());
    }

    private static void wrongClock(Diagnosis diagnosis, BrokerRow row) {
        String clock = "The clock of broker " + row.broker();
        String error = Amounts.duration(Math.abs(row.clockErrorMs()));
        if (row.expiryWaitMs() > 0) {
            diagnosis.warning(
                    clock
                            + (row.clockErrorMs() > 0
                                    ? " has jumped forward by " + error + ". Retention and other expiries follow it in "
                                    : " has jumped back by " + error + ". Log append times and commits follow it in ")
                            + Amounts.duration(row.expiryWaitMs())
                            + '.',
                    "If the time of day is wrong, correct it before then, or raise clock.jump.wait.ms.");
        } else {
            diagnosis.warning(
                    clock + " is " + error + (row.clockErrorMs() > 0 ? " ahead of" : " behind")
                            + " the time that most voters agree on.",
                    "Synchronize it with NTP. Until then the broker uses their time for records and retention.");
        }
    }

    static String certificates(Diagnosis diagnosis, List<BrokerRow> brokers, long nowMs) {
        List<BrokerRow> withTls = brokers.stream()
                .filter(row -> row.certificateExpiryMs() != ActivityRows.NONE)
                .toList();
        for (BrokerRow row : withTls) {
            long leftMs = row.certificateExpiryMs() - nowMs;
            if (leftMs < RENEWAL.toMillis()) {
                diagnosis.add(
                        leftMs < 0 ? Level.ERROR : Level.WARNING,
                        "A certificate of broker " + row.broker()
                                + (leftMs < 0 ? " has expired." : " expires in " + Amounts.duration(leftMs) + '.'),
                        "Replace its key store; the broker reloads it. A restart renews a certificate that the cluster has issued.");
            }
        }
        return withTls.stream()
                .map(BrokerRow::certificateExpiryMs)
                .min(Long::compare)
                .map(ms -> "The first one expires in " + Amounts.duration(ms - nowMs) + '.')
                .orElse("No listener uses TLS.");
    }

    static String disks(Diagnosis diagnosis, List<DiskRow> disks) {
        for (DiskRow disk : disks) {
            String name = "The disk with " + disk.directory() + " of broker " + disk.broker();
            if (!disk.online()) {
                diagnosis.error(
                        name + " has failed.",
                        "The broker's log names the cause. Replace or mount the disk, and restart the broker.");
            } else if (disk.full()) {
                diagnosis.error(name + " is full, so its replicas accept no records.", MAKE_ROOM);
            } else if (disk.observedSeconds() >= TREND_MIN.toSeconds()
                    && disk.fullInSeconds() >= 0
                    && disk.fullInSeconds() < FORECAST.toSeconds()) {
                diagnosis.warning(
                        name + " will be full in " + Amounts.duration(disk.fullInSeconds() * 1_000)
                                + " at its present growth.",
                        MAKE_ROOM);
            } else {
                freeSpace(diagnosis, name, disk.usableBytes(), disk.totalBytes());
            }
        }
        return "All log directories are online and have room.";
    }

    public static void freeSpace(Diagnosis diagnosis, String name, long usableBytes, long totalBytes) {
        if (totalBytes > 0 && usableBytes < totalBytes / 10) {
            diagnosis.warning(
                    name + " has only " + Amounts.bytes((double) usableBytes) + " of "
                            + Amounts.bytes((double) totalBytes) + " free.",
                    MAKE_ROOM);
        }
    }
}
