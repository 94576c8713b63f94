package io.millrace.insight.verdict;

import io.millrace.api.queues.DeadLetterReport;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.insight.verdict.Diagnosis.Mention;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the share groups that have dead letters, or that drop the records which they give up. */
final class DeadLetterChecks {
    private static final int FINDINGS_MAX = 10;

    private DeadLetterChecks() {}

    /** Runs as a {@link Diagnosis.Check}. */
    static String check(Diagnosis diagnosis, ClusterFacts facts, Set<String> groups) {
        if (groups.isEmpty()) {
            return "";
        }
        List<DeadLetterReport.Row> rows = facts.deadLetters(List.copyOf(groups))
                .orElseThrow(() -> new Diagnosis.NotChecked(
                        "The broker cannot count dead letters: it is Apache Kafka, or an older Millrace."))
                .rows();
        report(
                diagnosis,
                Level.ERROR,
                "Further groups that cannot use their dead-letter topic",
                rows.stream().filter(row -> !row.problem().isEmpty()),
                row -> diagnosis.add(
                        Level.ERROR,
                        "The jobs that group " + row.group()
                                + " gives up stay unfinished, because it cannot use its dead-letter topic "
                                + row.topic() + '.',
                        row.problem(),
                        List.of(Mention.ofGroup(row.group()))));
        report(
                diagnosis,
                Level.ERROR,
                "Further groups whose dead letters are refused",
                rows.stream().filter(row -> !row.refusal().isEmpty()),
                row -> diagnosis.add(
                        Level.ERROR,
                        "The jobs that group " + row.group()
                                + " has given up stay unfinished, because "
                                + (row.topic().isEmpty()
                                        ? "it has no dead-letter topic"
                                        : "they cannot be written to topic " + row.topic())
                                + '.',
                        row.refusal(),
                        mentions(row)));
        report(
                diagnosis,
                Level.WARNING,
                "Further groups with dead letters",
                rows.stream().filter(row -> row.count() > 0),
                row -> diagnosis.add(
                        Level.WARNING,
                        "Dead letters of group " + row.group() + " in topic " + row.topic() + ": "
                                + (row.isComplete() ? "" : "at least ") + row.count() + '.',
                        "Read them with 'millrace consume', and repair the cause. Then 'millrace queue redrive GROUP' gives them back, or 'millrace topic purge TOPIC' discards them.",
                        mentions(row)));
        diagnosis.addForGroups(
                Level.HINT,
                "Share groups without a dead-letter topic, which keep no letter of a record after its rejection or last attempt",
                rows.stream()
                        .filter(row -> row.topic().isEmpty() && row.refusal().isEmpty())
                        .map(DeadLetterReport.Row::group),
                "'millrace queue create GROUP' sets one up.");
        Set<String> counted = rows.stream()
                .filter(DeadLetterReport.Row::isComplete)
                .map(DeadLetterReport.Row::group)
                .collect(Collectors.toSet());
        diagnosis.addForGroups(
                Level.SKIPPED,
                "Groups whose dead letters are not all counted",
                groups.stream().filter(group -> !counted.contains(group)),
                "The next check continues the count. It needs the leaders of the dead-letter topic.");
        return "No dead letter waits for a redrive.";
    }

    private static List<Mention> mentions(DeadLetterReport.Row row) {
        return row.topic().isEmpty()
                ? List.of(Mention.ofGroup(row.group()))
                : List.of(Mention.ofGroup(row.group()), Mention.ofTopic(row.topic()));
    }

    private static void report(
            Diagnosis diagnosis,
            Level level,
            String further,
            Stream<DeadLetterReport.Row> rows,
            Consumer<DeadLetterReport.Row> finding) {
        List<DeadLetterReport.Row> all = rows.toList();
        all.stream().limit(FINDINGS_MAX).forEach(finding);
        diagnosis.addForGroups(level, further, all.stream().skip(FINDINGS_MAX).map(DeadLetterReport.Row::group), "");
    }
}
