package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace topic top}. */
@Command(
        name = "top",
        header = "Show which topics grow fastest.",
        description = "Rates are averages of the last 30 to 60 seconds. SIZE includes all replicas.",
        footer = """
        Examples:
          millrace topic top
          millrace topic top --by size --limit 10 --watch\
        """)
public final class TopicTopCommand extends ReportCommand<TopicRow> {
    enum Order {
        IN,
        OUT,
        SIZE
    }

    @Option(names = "--by", paramLabel = "COLUMN", description = "Sort by in, out or size. Default: in.")
    Order order = Order.IN;

    @Override
    ActivityReport<TopicRow> read(Admin admin) {
        var report = ActivityClient.read(admin, Subject.TOPICS, "", TopicRow.class);
        Comparator<TopicRow> ascending = Comparator.comparingDouble(row -> switch (order) {
            case IN -> row.bytesInPerSecond();
            case OUT -> row.bytesOutPerSecond();
            case SIZE -> (double) row.sizeBytes();
        });
        return new ActivityReport<>(
                report.rows().stream().sorted(ascending.reversed()).toList(),
                report.missingBrokers(),
                report.truncated());
    }

    @Override
    Table table(List<TopicRow> rows) {
        var table = new Table("TOPIC", "IN", "RECORDS/S", "OUT", "SIZE");
        for (TopicRow row : rows) {
            table.row(
                    row.topic(),
                    Amounts.byteRate(row.bytesInPerSecond()),
                    Amounts.decimal(row.recordsInPerSecond()),
                    Amounts.byteRate(row.bytesOutPerSecond()),
                    Amounts.bytes((double) row.sizeBytes()));
        }
        return table;
    }

    @Override
    String nothing() {
        return "There are no topics. Create one with 'millrace topic create NAME'.";
    }
}
