package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
        is the age of the first record after the committed offset. A share group's lag is its
        unfinished records. An assigned partition without an offset has no known lag: a total
        that leaves one out ends with '+'.\
        """,
        footer = """
        Examples:
          millrace group lag
          millrace group lag billing --watch\
        """)
public final class GroupLagCommand extends ReportCommand<LagRow> {
    @Parameters(arity = "0..1", paramLabel = "[GROUP]", description = "Id of a group. Default: all groups.")
    String group = "";

    /** Number of partitions in the last report that may have records, but have no offset. */
    private long leftOut;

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
        leftOut = report.rows().stream().filter(LagRow::isLeftOut).count();
        Collection<LagRow> rows = group.isEmpty() && !json
                ? report.rows().stream()
                        .collect(Collectors.groupingBy(row -> List.of(row.group(), row.topic())))
                        .values()
                        .stream()
                        .map(GroupLagCommand::total)
                        .toList()
                : report.rows();
        Comparator<LagRow> order = Comparator.comparingLong(
                        (LagRow row) -> row.lagMs() < 0 ? Long.MAX_VALUE : row.lagMs())
                .reversed()
                .thenComparing(LagRow::group)
                .thenComparing(LagRow::topic)
                .thenComparingInt(LagRow::partition);
        return new ActivityReport<>(rows.stream().sorted(order).toList(), report.missingBrokers(), report.truncated());
    }

    /** Adds up the partitions that have an offset. The total is {@code uncommitted} if it leaves others out. */
    private static LagRow total(List<LagRow> partitions) {
        List<LagRow> counted =
                partitions.stream().filter(row -> !row.uncommitted()).toList();
        boolean isPartial = partitions.stream().anyMatch(LagRow::isLeftOut);
        boolean isUnknown = isPartial && counted.isEmpty();
        long none = ActivityRows.NONE;
        LagRow first = partitions.getFirst();
        return new LagRow(
                first.group(),
                first.topic(),
                -1,
                none,
                none,
                isUnknown || counted.stream().anyMatch(row -> row.lag() == none)
                        ? none
                        : counted.stream().mapToLong(LagRow::lag).sum(),
                isUnknown || counted.stream().anyMatch(row -> row.lagMs() == none)
                        ? none
                        : counted.stream().mapToLong(LagRow::lagMs).max().orElse(0),
                first.type(),
                isPartial);
    }

    @Override
    Table table(List<LagRow> rows) {
        var table = group.isEmpty()
                ? new Table("GROUP", "TOPIC", "LAG", "BEHIND")
                : new Table("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "BEHIND");
        for (LagRow row : rows) {
            String behind = row.lagMs() == ActivityRows.NONE ? "unknown" : Amounts.duration(row.lagMs());
            if (group.isEmpty()) {
                table.row(
                        row.group(),
                        row.topic(),
                        row.uncommitted() && row.lag() >= 0 ? row.lag() + "+" : known(row.lag()),
                        behind);
            } else {
                table.row(
                        row.topic(),
                        row.partition(),
                        known(row.committedOffset()),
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
    Optional<String> remark() {
        return leftOut == 0
                ? Optional.empty()
                : Optional.of("Assigned partitions with records but without an offset, which no lag includes: "
                        + leftOut + ". A consumer may fail before its first commit, or wait for new records.");
    }

    @Override
    String nothing() {
        return "There are no committed offsets. 'millrace group list' shows all groups.";
    }
}
