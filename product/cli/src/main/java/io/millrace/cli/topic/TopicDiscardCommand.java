package io.millrace.cli.topic;

import io.millrace.api.admin.DiscardCall;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.cli.command.Confirmation;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace topic discard}. */
@Command(
        name = "discard",
        header = "Delete unknown logs for good.",
        description = "Deletes only logs that 'millrace topic unknown' lists, never those of an existing partition.",
        footer = """
            Examples:
              millrace topic discard orders --dry-run
              millrace topic discard orders --yes\
            """)
final class TopicDiscardCommand extends UnknownLogsCommand {
    @Mixin
    Confirmation.WithExecute confirmation = new Confirmation.WithExecute();

    @Override
    void change(Admin admin, List<UnknownLogRow> logs, List<Integer> missingBrokers) {
        String id = logs.getFirst().topicId();
        List<Integer> brokers =
                logs.stream().map(UnknownLogRow::broker).distinct().toList();

        long bytes = logs.stream().mapToLong(UnknownLogRow::sizeBytes).sum();
        String found =
                logs.size() + " unknown log(s) with " + Amounts.bytes((double) bytes) + " on the brokers " + brokers;
        confirmation.ask(() -> "This deletes " + found + " for good.");
        boolean execute = !confirmation.isDryRun();
        if (execute) {
            brokers.forEach(broker -> operations(admin).call(DiscardCall.TYPE, new DiscardCall.Request(broker, id)));
        }
        printResult(
                (execute
                                ? "Deleted " + found + '.'
                                : "Nothing was changed. To delete " + found + " for good, add "
                                        + confirmation.executeOption() + ".")
                        + (missingBrokers.isEmpty()
                                ? ""
                                : " The brokers " + missingBrokers + " did not answer, and keep theirs."),
                "topicId",
                id,
                "executed",
                execute,
                "logs",
                logs.size(),
                "sizeBytes",
                bytes,
                "missingBrokers",
                missingBrokers);
    }
}
