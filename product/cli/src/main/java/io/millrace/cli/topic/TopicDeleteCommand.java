package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteTopicsResult;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic delete}. */
@Command(name = "delete", header = "Delete topics with all their records.", footer = """
    Examples:
      millrace topic delete orders
      millrace topic delete orders payments --if-exists\
    """)
final class TopicDeleteCommand extends AdminCommand {
    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Names of the topics.")
    List<String> topics = List.of();

    @Option(names = "--if-exists", description = "Skip topics that do not exist instead of failing.")
    boolean ifExists;

    @Override
    protected void run(Admin admin) {
        DeleteTopicsResult result = admin.deleteTopics(topics);
        for (String topic : topics) {
            boolean deleted = awaitDeletion(result, topic);
            printResult(
                    deleted ? "Deleted topic " + topic + "." : "Topic " + topic + " does not exist.",
                    "topic",
                    topic,
                    "deleted",
                    deleted);
        }
    }

    /** Returns false if the topic does not exist and {@code --if-exists} is given. */
    private boolean awaitDeletion(DeleteTopicsResult result, String topic) {
        try {
            await(
                    result.topicNameValues().get(topic),
                    UnknownTopicOrPartitionException.class,
                    CliException.topicNotFound(topic));
            return true;
        } catch (CliException e) {
            if (ifExists) {
                return false;
            }
            throw e;
        }
    }
}
