package io.millrace.cli.topic;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.report.ActivityClient;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Parameters;

/** A command for the unknown logs of one topic. */
abstract class UnknownLogsCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name or id, as in 'millrace topic unknown'.")
    String topic = "";

    /** @param logs at least one, all with the same topic id */
    abstract void change(Admin admin, List<UnknownLogRow> logs, List<Integer> missingBrokers);

    @Override
    protected final void run(Admin admin) {
        ActivityReport<UnknownLogRow> report = ActivityClient.read(admin, Subject.UNKNOWN, "", UnknownLogRow.class);
        List<UnknownLogRow> logs = report.rows().stream()
                .filter(row -> row.topic().equals(topic) || row.topicId().equals(topic))
                .toList();
        List<String> ids = logs.stream().map(UnknownLogRow::topicId).distinct().toList();
        if (ids.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "No running broker has unknown logs of '" + topic + "'. See 'millrace topic unknown'.");
        }
        if (ids.size() > 1) {
            throw CliException.usage("Several topics had the name '" + topic + "'. Use one of their ids: " + ids + '.');
        }
        change(admin, logs, report.missingBrokers());
    }
}
