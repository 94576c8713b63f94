package io.millrace.cli.topic;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.ActivityClient;
import io.millrace.cli.report.AdminFacts;
import io.millrace.client.ClusterName;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/** Finds signs that topics are in use, as far as the user may see them: recent writes, and groups with members. */
final class TopicUse {
    private static final Duration RECENT = Duration.ofMinutes(10);

    private final List<LagRow> activeGroups;
    private final List<WriterRow> writers;
    private final String place;

    TopicUse(Admin admin) {
        this.place =
                ClusterName.of(admin).map(name -> " in the cluster " + name).orElse("");
        this.writers =
                ActivityClient.rows(admin, Subject.WRITERS, "", WriterRow.class).toList();
        Set<String> withMembers = AdminFacts.groupsWithMembers(admin);
        this.activeGroups = withMembers.isEmpty()
                ? List.of()
                : ActivityClient.rows(admin, Subject.LAG, "", LagRow.class)
                        .filter(row -> withMembers.contains(row.group()))
                        .toList();
    }

    /** Returns the words that name the cluster after a topic; empty if it has no name. */
    String place() {
        return place;
    }

    /** Returns a further line with one sentence for each kind of use; empty if the topic is unused. */
    String warning(String topic) {
        List<String> signs = new ArrayList<>();
        Set<String> groups = activeGroups.stream()
                .filter(row -> row.topic().equals(topic))
                .map(LagRow::group)
                .collect(Collectors.toCollection(TreeSet::new));
        if (!groups.isEmpty()) {
            signs.add("Groups with members read it: " + String.join(", ", groups) + ".");
        }
        long nowMs = System.currentTimeMillis();
        writers.stream()
                .filter(row -> row.topic().equals(topic) && nowMs - row.lastWriteMs() < RECENT.toMillis())
                .findFirst()
                .ifPresent(row -> signs.add("Client '" + row.clientId() + "' at " + row.address() + " wrote to it "
                        + Amounts.duration(Math.max(0, nowMs - row.lastWriteMs())) + " ago."));
        return signs.isEmpty() ? "" : "\nTopic " + topic + " is in use. " + Table.printable(String.join(" ", signs));
    }
}
