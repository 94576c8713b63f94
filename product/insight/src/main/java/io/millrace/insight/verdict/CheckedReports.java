package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.insight.verdict.Diagnosis.Level;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Reads reports for the running check. If one is incomplete, the check says so and cannot pass. */
public record CheckedReports(Diagnosis diagnosis, ClusterFacts facts, IntPredicate selected) {
    <R extends Record> ActivityReport<R> read(Subject subject, Class<R> type) {
        return facts.report(subject, "", type)
                .orElseThrow(() -> new UnsupportedVersionException("it has no activity reports"));
    }

    public <R extends Record> List<R> rows(Subject subject, Class<R> type) {
        return rows(read(subject, type));
    }

    private <R extends Record> List<R> rows(ActivityReport<R> report) {
        skip(report.missingBrokers());
        if (report.truncated()) {
            diagnosis.add(
                    Level.SKIPPED, "Only the first " + report.rows().size() + " rows of the report were checked.", "");
        }
        return report.rows();
    }

    void skip(Collection<Integer> missing) {
        diagnosis.addForBrokers(
                Level.SKIPPED, "Brokers that sent no report", missing.stream().filter(selected::test), "");
    }

    <R extends Record> List<R> ofSelected(Subject subject, Class<R> type, ToIntFunction<R> broker) {
        return ofSelected(read(subject, type), broker);
    }

    <R extends Record> List<R> ofSelected(ActivityReport<R> report, ToIntFunction<R> broker) {
        return rows(report).stream()
                .filter(row -> selected.test(broker.applyAsInt(row)))
                .toList();
    }
}
