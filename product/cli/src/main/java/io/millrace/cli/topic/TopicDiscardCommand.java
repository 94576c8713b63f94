package io.millrace.cli.topic;

import io.millrace.broker.activity.UnknownLogRow;
import io.millrace.broker.admin.DiscardOperation;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace topic discard}. */
@Command(
        name = "discard",
        header = "Delete unknown logs for good.",
        description = "Deletes only logs that 'millrace topic unknown' lists, never those of an existing partition.",
        footer = """
            Examples:
              millrace topic discard orders
              millrace topic discard orders --execute\
            """)
final class TopicDiscardCommand extends UnknownLogsCommand {
    @Option(names = "--execute", description = "Delete the logs. Without it nothing changes.")
    boolean execute;

    @Override
    void change(Admin admin, List<UnknownLogRow> logs, List<Integer> missingBrokers) {
        String id = logs.getFirst().topicId();
        List<Integer> brokers =
                logs.stream().map(UnknownLogRow::broker).distinct().toList();
        if (execute) {
            brokers.forEach(
                    broker -> operations(admin).call(DiscardOperation.TYPE, new DiscardOperation.Request(broker, id)));
        }
        long bytes = logs.stream().mapToLong(UnknownLogRow::sizeBytes).sum();
        String found =
                logs.size() + " unknown log(s) with " + Amounts.bytes((double) bytes) + " on the brokers " + brokers;
        printResult(
                (execute
                                ? "Deleted " + found + '.'
                                : "Nothing was changed. To delete " + found + " for good, add --execute.")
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
