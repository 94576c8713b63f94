package io.millrace.cli.topic;

import io.millrace.api.admin.PinCall;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic pin}. */
@Command(
        name = "pin",
        header = "Keep automatic balancing from moving a topic, or allow it again.",
        description = """
            Partitions whose replicas a client has assigned are pinned already.
            'millrace topic describe' shows which partitions are pinned.\
            """,
        footer = """
            Examples:
              millrace topic pin orders
              millrace topic pin orders --release\
            """)
final class TopicPinCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    String topic = "";

    @Option(names = "--release", description = "Let automatic balancing move all partitions of the topic.")
    boolean release;

    @Override
    protected void run(Admin admin) {
        try {
            operations(admin).call(PinCall.TYPE, new PinCall.Request(topic, !release));
        } catch (UnknownTopicOrPartitionException _) {
            throw CliException.topicNotFound(topic);
        }
        printResult(
                release
                        ? "Released topic " + topic + ". Automatic balancing may move its replicas and leaders."
                        : "Pinned topic " + topic + ". Automatic balancing leaves its present partitions as they are.",
                "topic",
                topic,
                "pinned",
                !release);
    }
}
