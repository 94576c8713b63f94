package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

/** {@code millrace topic unknown}. */
@Command(
        name = "unknown",
        header = "List logs that the cluster's metadata does not know.",
        description = "Brokers keep such logs after a loss of metadata, until you adopt or discard them.",
        footer = """
            Examples:
              millrace topic unknown
              millrace topic unknown --json\
            """)
public final class TopicUnknownCommand extends ReportCommand<UnknownLogRow> {
    @Override
    ActivityReport<UnknownLogRow> read(Admin admin) {
        return ActivityClient.read(admin, Subject.UNKNOWN, "", UnknownLogRow.class);
    }

    @Override
    Table table(List<UnknownLogRow> rows) {
        var table = new Table("TOPIC", "ID", "PARTITION", "BROKER", "SIZE");
        rows.forEach(row -> table.row(
                row.topic(), row.topicId(), row.partition(), row.broker(), Amounts.bytes((double) row.sizeBytes())));
        return table;
    }

    @Override
    String nothing() {
        return "No broker reports unknown logs.";
    }
}
