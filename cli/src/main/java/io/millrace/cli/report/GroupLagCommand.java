package io.millrace.cli.report;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityReport;
import io.millrace.broker.activity.ActivityRows;
import io.millrace.broker.activity.ActivityRows.LagRow;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Amounts;
import io.millrace.cli.output.Table;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace group lag}. */
@Command(
        name = "lag",
        header = "Show which groups are behind, in records and in time.",
        description = """
        Shows one row for each group and topic, or for each partition of one group. BEHIND
        is the age of the oldest record after the committed offset. For share groups, use
        'millrace group describe'.\
        """,
        footer = """
        Examples:
          millrace group lag
          millrace group lag billing --watch\
        """)
public final class GroupLagCommand extends ReportCommand<LagRow> {
    @Parameters(arity = "0..1", paramLabel = "[GROUP]", description = "Id of a group. Default: all groups.")
    String group = "";

    @Override
    ActivityReport<LagRow> read(Admin admin) {
        var report = ActivityClient.read(admin, Subject.LAG, group, LagRow.class);
        if (!group.isEmpty()
                && report.rows().isEmpty()
                && report.missingBrokers().isEmpty()
                && await(admin.listGroups().all()).stream()
                        .noneMatch(listed -> listed.groupId().equals(group))) {
            throw CliException.groupNotFound(group);
        }
        Collection<LagRow> rows = group.isEmpty() && !json
                ? report.rows().stream()
                        .collect(Collectors.toMap(
                                row -> List.of(row.group(), row.topic()), row -> row, GroupLagCommand::sum))
                        .values()
                : report.rows();
        Comparator<LagRow> order = Comparator.comparingLong(
                        (LagRow row) -> row.lagMs() < 0 ? Long.MAX_VALUE : row.lagMs())
                .reversed()
                .thenComparing(LagRow::group)
                .thenComparing(LagRow::topic)
                .thenComparingInt(LagRow::partition);
        return new ActivityReport<>(rows.stream().sorted(order).toList(), report.missingBrokers(), report.truncated());
    }

    /** A sum is unknown if one of its parts is. */
    private static LagRow sum(LagRow one, LagRow other) {
        long none = ActivityRows.NONE;
        return new LagRow(
                one.group(),
                one.topic(),
                -1,
                none,
                none,
                one.lag() == none || other.lag() == none ? none : one.lag() + other.lag(),
                one.lagMs() == none || other.lagMs() == none ? none : Math.max(one.lagMs(), other.lagMs()));
    }

    @Override
    Table table(List<LagRow> rows) {
        var table = group.isEmpty()
                ? new Table("GROUP", "TOPIC", "LAG", "BEHIND")
                : new Table("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "BEHIND");
        for (LagRow row : rows) {
            String behind = row.lagMs() == ActivityRows.NONE ? "unknown" : Amounts.duration(row.lagMs());
            if (group.isEmpty()) {
                table.row(row.group(), row.topic(), known(row.lag()), behind);
            } else {
                table.row(
                        row.topic(),
                        row.partition(),
                        row.committedOffset(),
                        known(row.endOffset()),
                        known(row.lag()),
                        behind);
            }
        }
        return table;
    }

    private static @Nullable Long known(long value) {
        return value == ActivityRows.NONE ? null : value;
    }

    @Override
    String nothing() {
        return "There are no committed offsets. 'millrace group list' shows all groups.";
    }
}
