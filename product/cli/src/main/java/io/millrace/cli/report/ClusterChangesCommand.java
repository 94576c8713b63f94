package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.ChangeRow;
import io.millrace.cli.output.Table;
import io.millrace.cli.record.PointOption;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace cluster changes}. */
@Command(
        name = "changes",
        header = "Show what has changed, and who changed it.",
        description =
                "Lists changes of topics, configuration, users, ACLs, quotas and brokers, and automatic moves of replicas, the newest first.",
        footer = """
        Examples:
          millrace cluster changes
          millrace cluster changes --since 7d --json\
        """)
public final class ClusterChangesCommand extends ReportCommand<ChangeRow> {
    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "An age such as 2h, or a time such as 2026-01-31. Default: 1d.")
    String since = "1d";

    @Override
    ActivityReport<ChangeRow> read(Admin admin) {
        return ActivityClient.read(admin, Subject.CHANGES, Long.toString(sinceMs()), ChangeRow.class);
    }

    private long sinceMs() {
        return PointOption.parseTime("--since", since);
    }

    @Override
    Table table(List<ChangeRow> rows) {
        var table = new Table("TIME", "RESOURCE", "CHANGE", "BY");
        for (ChangeRow row : rows) {
            table.row(
                    Amounts.time(row.timeMs()),
                    row.kind() + ' ' + row.name(),
                    row.change(),
                    row.principal().isEmpty() ? null : row.principal() + " from " + row.address());
        }
        return table;
    }

    @Override
    String nothing() {
        return "No changes are recorded since " + Amounts.time(sinceMs()) + '.';
    }
}
