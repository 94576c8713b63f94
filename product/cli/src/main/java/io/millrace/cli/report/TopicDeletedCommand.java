package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.DeletedTopicRow;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace topic deleted}. */
@Command(
        name = "deleted",
        header = "List deleted topics that can be restored.",
        description = "The latest deletion comes first. A disk that needs the space frees topics before their time.",
        footer = """
        Examples:
          millrace topic deleted
          millrace topic deleted orders --json\
        """)
public final class TopicDeletedCommand extends ReportCommand<DeletedTopicRow> {
    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "List only topics that had this name.")
    String topic = "";

    @Override
    ActivityReport<DeletedTopicRow> read(Admin admin) {
        return ActivityClient.read(admin, Subject.DELETED, topic, DeletedTopicRow.class);
    }

    @Override
    Table table(List<DeletedTopicRow> rows) {
        var table = new Table("TOPIC", "ID", "PARTITIONS", "SIZE", "DELETED", "TIME LEFT");
        for (DeletedTopicRow row : rows) {
            table.row(
                    row.topic(),
                    row.topicId(),
                    row.partitions(),
                    Amounts.bytes((double) row.sizeBytes()),
                    Amounts.time(row.deletedMs()),
                    Amounts.duration(row.remainingMs()));
        }
        return table;
    }

    @Override
    String nothing() {
        return "No deleted topic" + (topic.isEmpty() ? "" : " named " + topic) + " can be restored.";
    }
}
