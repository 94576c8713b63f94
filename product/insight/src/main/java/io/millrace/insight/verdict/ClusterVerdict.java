package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.OutageRow;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.insight.activity.MemoryRow;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs the checks that decide whether a cluster is healthy. */
public final class ClusterVerdict {
    static final Duration LAG_MAX = Duration.ofMinutes(10);

    private final Diagnosis diagnosis;
    private final CheckedReports reports;

    /** The age of the oldest unfinished record by share group and topic, from the lag report. */
    private final Map<String, Map<String, Long>> queues = new HashMap<>();

    private final List<LagRow> lags = new ArrayList<>();

    private ClusterVerdict(CheckedReports reports) {
        this.diagnosis = reports.diagnosis();
        this.reports = reports;
    }

    /** @param broker the only one to check, with its partitions; null for the whole cluster */
    public static void run(Diagnosis diagnosis, ClusterFacts facts, @Nullable Integer broker) {
        var reports = new CheckedReports(diagnosis, facts, id -> broker == null || broker == id);
        var verdict = new ClusterVerdict(reports);
        Set<Integer> fenced = new ReplicaChecks(diagnosis, facts, reports.selected()).run();
        diagnosis.check("repair", verdict::repair);
        new BrokerChecks(diagnosis, reports).run(fenced);
        diagnosis.check("dependencies", () -> DependencyChecks.check(diagnosis, reports));
        diagnosis.check("unknown logs", verdict::unknownLogs);
        diagnosis.check(
                "memory",
                () -> MemoryChecks.budgets(
                        diagnosis, reports.ofSelected(Subject.MEMORY, MemoryRow.class, MemoryRow::broker)));
        if (broker == null) {
            diagnosis.check("consumers", verdict::consumers);
            diagnosis.check("retention", () -> QueueRetention.check(diagnosis, facts, verdict.queues));
            diagnosis.check("dead letters", () -> DeadLetterChecks.check(diagnosis, facts, verdict.queues.keySet()));
            diagnosis.check("connectors", () -> ConnectorChecks.check(diagnosis, facts));
            diagnosis.check("tables", () -> TableChecks.check(diagnosis, facts, verdict.lags));
            diagnosis.check("teams", () -> TeamChecks.check(reports, facts.teams()));
            diagnosis.check("standby", () -> StandbyChecks.check(diagnosis, facts.standby()));
        }
    }

    private String repair() {
        for (OutageRow row : reports.ofSelected(Subject.REPAIR, OutageRow.class, OutageRow::broker)) {
            diagnosis.add(
                    row.kind().equals(OutageRow.HINT) ? Level.HINT : Level.WARNING, row.finding() + '.', row.action());
        }
        return "No broker is in maintenance, and no repair is pending.";
    }

    private String unknownLogs() {
        diagnosis.addForAny(
                Level.WARNING,
                "Brokers keep logs that the metadata does not know, and clients cannot read",
                reports.facts().report(Subject.UNKNOWN, "", UnknownLogRow.class).stream()
                        .flatMap(report -> reports.ofSelected(report, UnknownLogRow::broker).stream())
                        .map(row -> row.topic().isEmpty() ? row.topicId() : row.topic())
                        .distinct(),
                "List them with 'millrace topic unknown'. Then run 'millrace topic adopt TOPIC' or 'millrace topic discard TOPIC'.");
        return "";
    }

    private static boolean isQueue(LagRow row) {
        return "share".equals(row.type());
    }

    private String consumers() {
        String behind = "more than " + Amounts.duration(LAG_MAX.toMillis()) + " behind";
        List<LagRow> rows = reports.rows(Subject.LAG, LagRow.class);
        lags.addAll(rows);
        rows.stream()
                .filter(ClusterVerdict::isQueue)
                .forEach(row -> queues.computeIfAbsent(row.group(), _ -> new HashMap<>())
                        .merge(row.topic(), row.lagMs(), Math::max));
        diagnosis.addForGroups(
                Level.WARNING,
                "Groups that are " + behind,
                rows.stream()
                        .filter(row -> row.lagMs() > LAG_MAX.toMillis())
                        .map(LagRow::group)
                        .distinct(),
                "'millrace doctor --group GROUP' finds the reason.");
        diagnosis.addForGroups(
                Level.WARNING,
                "Groups whose lag is not known in assigned partitions without an offset",
                rows.stream()
                        .filter(row -> row.isLeftOut() && !isQueue(row))
                        .map(LagRow::group)
                        .distinct(),
                "A consumer may fail before its first commit, or wait for new records. 'millrace group lag GROUP' names the partitions.");
        QueueChecks.notStarted(
                diagnosis,
                rows.stream()
                        .filter(row -> row.isLeftOut() && isQueue(row))
                        .map(row -> row.topic() + '-' + row.partition() + " of group " + row.group()));
        diagnosis.addForGroups(
                Level.SKIPPED,
                "Groups whose lag cannot be read",
                rows.stream()
                        .filter(row -> row.lagMs() < 0 && !row.isLeftOut())
                        .map(LagRow::group)
                        .distinct(),
                "'millrace group lag GROUP' names the partitions.");
        return "No group that this user may describe is " + behind + '.';
    }
}
