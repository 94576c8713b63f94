package io.millrace.insight.change;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.api.report.ReportCall;
import io.millrace.system.Amounts;
import io.millrace.system.UntrustedText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Finds signs that topics are in use, as far as the user may see them: recent writes, and groups with members. */
final class TopicUse {
    private static final Duration RECENT = Duration.ofMinutes(10);
    private static final int WRITERS_MAX = 3;
    private static final int GROUPS_MAX = 10;

    private final List<LagRow> activeGroups;
    private final ActivityReport<WriterRow> writers;

    TopicUse(ChangeFacts facts) {
        this.writers = report(facts, Subject.WRITERS, WriterRow.class);
        Set<String> withMembers = facts.groupsWithMembers();
        this.activeGroups = withMembers.isEmpty()
                ? List.of()
                : report(facts, Subject.LAG, LagRow.class).rows().stream()
                        .filter(row -> withMembers.contains(row.group()))
                        .toList();
    }

    /** Apache Kafka has no reports. */
    private static <R extends Record> ActivityReport<R> report(ChangeFacts facts, Subject subject, Class<R> row) {
        return ReportCall.find(facts.operations(), subject, "", row)
                .orElse(new ActivityReport<>(List.of(), List.of(), false));
    }

    /** Returns further lines with one sentence for each use; empty if the topic is known to be unused. */
    String warning(String topic) {
        List<String> signs = new ArrayList<>();
        List<String> groups = activeGroups.stream()
                .filter(row -> row.topic().equals(topic))
                .map(LagRow::group)
                .distinct()
                .sorted()
                .toList();
        if (!groups.isEmpty()) {
            signs.add("Groups with members read it: " + Amounts.firstOf(groups, GROUPS_MAX) + ".");
        }
        long nowMs = System.currentTimeMillis();
        List<WriterRow> recent = writers.rows().stream()
                .filter(row -> row.topic().equals(topic) && nowMs - row.lastWriteMs() < RECENT.toMillis())
                .sorted(Comparator.comparingLong(WriterRow::lastWriteMs).reversed())
                .toList();
        recent.stream()
                .limit(WRITERS_MAX)
                .forEach(row -> signs.add("Client '" + row.clientId() + "' at " + row.address() + " wrote to it "
                        + Amounts.duration(Math.max(0, nowMs - row.lastWriteMs())) + " ago."));
        if (recent.size() > WRITERS_MAX) {
            signs.add("In all, " + recent.size() + " clients wrote to it in the last " + RECENT.toMinutes()
                    + " minutes.");
        }
        String unknown = writers.missingBrokers().isEmpty()
                ? ""
                : "\nThe writers at " + Amounts.brokers(writers.missingBrokers()) + " are unknown.";
        return (signs.isEmpty()
                        ? ""
                        : "\nTopic " + topic + " is in use. " + UntrustedText.oneLine(String.join(" ", signs)))
                + unknown;
    }
}
