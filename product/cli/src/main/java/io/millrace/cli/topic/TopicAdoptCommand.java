package io.millrace.cli.topic;

import io.millrace.api.admin.AdoptCall;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.cli.command.CliException;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace topic adopt}. */
@Command(
        name = "adopt",
        header = "Make unknown logs a topic again.",
        description = "The topic keeps its id, records and committed offsets. Its configuration is lost,"
                + " so it has no retention limit until you set one.",
        footer = """
            Examples:
              millrace topic adopt orders
              millrace topic adopt orders --as orders-old --partitions 12\
            """)
final class TopicAdoptCommand extends UnknownLogsCommand {
    @Option(names = "--as", paramLabel = "NAME", description = "Adopt it under another name.")
    String newName = "";

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Number of partitions. Default: up to the last one that has records.")
    int partitions;

    @Option(names = "--force", description = "Also if a broker that may have more records does not answer.")
    boolean force;

    @Override
    void change(Admin admin, List<UnknownLogRow> logs, List<Integer> missingBrokers) {
        UnknownLogRow any = logs.getFirst();
        String name = newName.isEmpty() ? any.topic() : newName;
        try {
            operations(admin).call(AdoptCall.TYPE, new AdoptCall.Request(any.topicId(), newName, partitions, force));
        } catch (TopicExistsException e) {
            throw CliException.failed(
                    "Another topic named '" + name + "' exists. Choose a name, such as: millrace topic adopt " + topic
                            + " --as " + name + "-adopted",
                    e);
        }
        printResult(
                "Adopted " + logs.size() + " log(s) as topic " + name
                        + ". Check its partitions and retention: millrace topic describe " + name,
                "topic",
                name,
                "topicId",
                any.topicId(),
                "logs",
                logs.size());
    }
}
