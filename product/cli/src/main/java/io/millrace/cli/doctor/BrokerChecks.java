package io.millrace.cli.doctor;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityReport;
import io.millrace.broker.activity.ActivityRows;
import io.millrace.broker.activity.ActivityRows.BrokerRow;
import io.millrace.broker.activity.ActivityRows.DiskRow;
import io.millrace.broker.activity.ActivityRows.LagRow;
import io.millrace.cli.doctor.Diagnosis.Level;
import io.millrace.cli.output.Amounts;
import io.millrace.cli.report.ActivityClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Checks the activity reports of the brokers. */
record BrokerChecks(Diagnosis diagnosis, Admin admin, IntPredicate selected) {
    private static final long CLOCK_DIFFERENCE_MS_MAX = 2_000;
    private static final Duration RENEWAL = Duration.ofDays(30);
    private static final Duration FORECAST = Duration.ofDays(1);
    /** A shorter trend is mostly noise. */
    private static final Duration TREND_MIN = Duration.ofMinutes(10);

    static final Duration LAG_MAX = Duration.ofMinutes(10);
    private static final String MAKE_ROOM =
            "Add space, or shorten the retention of large topics: 'millrace topic top --by size'.";

    void run() {
        List<BrokerRow> brokers = new ArrayList<>();
        long askedMs = System.currentTimeMillis();
        diagnosis.check("readiness", () -> {
            ActivityReport<BrokerRow> report = read(admin, Subject.BROKERS, "", BrokerRow.class);
            report.rows().stream().filter(row -> selected.test(row.broker())).forEach(brokers::add);
            diagnosis.addForAny(
                    Level.WARNING,
                    "Brokers that sent no report",
                    report.missingBrokers().stream().filter(selected::test),
                    "Check that they run this version, and that the other brokers can reach them.");
            brokers.forEach(this::readiness);
            return "Every broker is ready.";
        });
        long answeredMs = System.currentTimeMillis();
        if (!brokers.isEmpty()) {
            diagnosis.check("configuration", () -> configuration(brokers));
            diagnosis.check("clocks", () -> clocks(diagnosis, brokers, askedMs, answeredMs));
            diagnosis.check("certificates", () -> certificates(diagnosis, brokers, answeredMs));
            diagnosis.check(
                    "disks",
                    () -> disks(
                            diagnosis,
                            read(admin, Subject.DISKS, "", DiskRow.class).rows().stream()
                                    .filter(row -> selected.test(row.broker()))
                                    .toList()));
            diagnosis.check("records", () -> DamageChecks.run(diagnosis, admin, selected, brokers));
            new StoreChecks(diagnosis, admin, selected).run();
        }
    }

    static <R extends Record> ActivityReport<R> read(Admin admin, Subject subject, String argument, Class<R> type) {
        return ActivityClient.find(admin, subject, argument, type)
                .orElseThrow(() -> new UnsupportedVersionException("it has no activity reports"));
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
    static String clocks(Diagnosis diagnosis, List<BrokerRow> brokers, long askedMs, long answeredMs) {
        for (BrokerRow row : brokers) {
            long differenceMs = Math.max(row.clockMs() - answeredMs, askedMs - row.clockMs());
            if (differenceMs > CLOCK_DIFFERENCE_MS_MAX) {
                diagnosis.warning(
                        "The clock of broker " + row.broker() + " is " + Amounts.duration(differenceMs)
                                + (row.clockMs() > answeredMs ? " ahead of" : " behind") + " this machine's.",
                        "Synchronize both with NTP. Retention, lag in seconds and searches by time depend on the clocks.");
            }
        }
        return "The clocks agree with this machine's.";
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

    static void freeSpace(Diagnosis diagnosis, String name, long usableBytes, long totalBytes) {
        if (totalBytes > 0 && usableBytes < totalBytes / 10) {
            diagnosis.warning(
                    name + " has only " + Amounts.bytes((double) usableBytes) + " of "
                            + Amounts.bytes((double) totalBytes) + " free.",
                    MAKE_ROOM);
        }
    }

    String consumers() {
        String behind = "more than " + Amounts.duration(LAG_MAX.toMillis()) + " behind";
        ActivityReport<LagRow> report = read(admin, Subject.LAG, "", LagRow.class);
        List<LagRow> rows = report.rows();
        diagnosis.addForAny(
                Level.WARNING,
                "Groups that are " + behind,
                rows.stream()
                        .filter(row -> row.lagMs() > LAG_MAX.toMillis())
                        .map(LagRow::group)
                        .distinct(),
                "'millrace doctor --group GROUP' finds the reason.");
        diagnosis.addForAny(
                Level.WARNING,
                "Groups whose lag is not known in assigned partitions without an offset",
                rows.stream().filter(LagRow::isLeftOut).map(LagRow::group).distinct(),
                "A consumer may fail before its first commit, or wait for new records. 'millrace group lag GROUP' names the partitions.");
        boolean isComplete = report.missingBrokers().isEmpty()
                && !report.truncated()
                && rows.stream().allMatch(row -> row.lagMs() >= 0);
        return "No group is known to be " + behind
                + (isComplete ? "." : ". The lag of some is unknown: see 'millrace group lag'.");
    }
}
