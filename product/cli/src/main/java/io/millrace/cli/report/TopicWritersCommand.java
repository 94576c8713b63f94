package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace topic writers}. */
@Command(
        name = "writers",
        header = "Show which clients have written to a topic.",
        description = "Each broker counts from its last start. The latest writer comes first.",
        footer = """
        Examples:
          millrace topic writers orders
          millrace topic writers orders --json\
        """)
public final class TopicWritersCommand extends ReportCommand<WriterRow> {
    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    String topic = "";

    @Override
    ActivityReport<WriterRow> read(Admin admin) {
        describeTopic(admin, topic);
        return ActivityClient.read(admin, Subject.WRITERS, topic, WriterRow.class);
    }

    @Override
    Table table(List<WriterRow> rows) {
        var table = new Table("PRINCIPAL", "CLIENT ID", "ADDRESS", "RECORDS", "SIZE", "LAST WRITE");
        for (WriterRow row : rows) {
            table.row(
                    row.principal(),
                    row.clientId(),
                    row.address(),
                    row.records(),
                    Amounts.bytes((double) row.bytes()),
                    Amounts.time(row.lastWriteMs()));
        }
        return table;
    }

    @Override
    String nothing() {
        return "No writes to " + topic + " are known. Brokers count them from their last start.";
    }
}
