package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.insight.activity.DependencyRow;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.system.Amounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Checks the services and files outside the brokers on which they depend. */
final class DependencyChecks {
    private DependencyChecks() {}

    /** Reports nothing for a cluster without any, and one finding for the brokers that have the same problem. */
    static String check(Diagnosis diagnosis, CheckedReports reports) {
        List<DependencyRow> rows = reports.facts()
                .report(Subject.DEPENDENCIES, "", DependencyRow.class)
                .filter(report -> !report.rows().isEmpty())
                .map(report -> reports.ofSelected(report, DependencyRow::broker))
                .orElse(List.of());
        rows.stream()
                .filter(row -> !row.problem().isEmpty())
                .collect(Collectors.groupingBy(
                        row -> List.of(name(row), row.problem(), row.nextStep()),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .forEach(same -> report(diagnosis, same));
        return rows.isEmpty()
                ? ""
                : rows.stream()
                        .map(DependencyChecks::name)
                        .distinct()
                        .collect(Collectors.joining(", ", "The brokers can use ", "."));
    }

    private static void report(Diagnosis diagnosis, List<DependencyRow> same) {
        DependencyRow row = same.getFirst();
        diagnosis.add(
                row.blocksLogins() ? Level.ERROR : Level.WARNING,
                "Cannot use " + name(row) + " on "
                        + Amounts.brokers(
                                same.stream().map(DependencyRow::broker).toList()) + ": "
                        + row.problem().replaceFirst("\\.$", "") + '.',
                row.nextStep());
    }

    private static String name(DependencyRow row) {
        return "the " + row.kind().replace('_', ' ') + " (" + row.target() + ')';
    }
}
