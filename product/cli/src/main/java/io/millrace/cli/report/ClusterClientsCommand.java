package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

/** {@code millrace cluster clients}. */
@Command(name = "clients", header = "Show which clients send and receive most.", description = """
        IN is what the brokers receive. Rates are averages of the last 30 to 60 seconds.
        TOTAL and THROTTLED count from the start of each broker. 'millrace quota set'
        limits a client.\
        """, footer = """
        Examples:
          millrace cluster clients
          millrace cluster clients --limit 5 --watch\
        """)
public final class ClusterClientsCommand extends ReportCommand<ClientRow> {
    @Override
    ActivityReport<ClientRow> read(Admin admin) {
        return ActivityClient.read(admin, Subject.CLIENTS, "", ClientRow.class);
    }

    @Override
    Table table(List<ClientRow> rows) {
        var table = new Table("CLIENT ID", "PRINCIPAL", "ADDRESS", "IN", "OUT", "REQUESTS/S", "TOTAL", "THROTTLED");
        for (ClientRow row : rows) {
            table.row(
                    row.clientId(),
                    row.principal(),
                    row.address(),
                    Amounts.byteRate(row.bytesInPerSecond()),
                    Amounts.byteRate(row.bytesOutPerSecond()),
                    Amounts.decimal(row.requestsPerSecond()),
                    Amounts.bytes((double) (row.bytesIn() + row.bytesOut())),
                    row.throttleMs() == 0 ? null : Amounts.duration(row.throttleMs()));
        }
        return table;
    }

    @Override
    String nothing() {
        return "No client has sent a request since the brokers started.";
    }
}
