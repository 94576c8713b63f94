package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace topic list}. */
@Command(name = "list", header = "List topics.", footer = """
    Examples:
      millrace topic list
      millrace topic list --internal --json\
    """)
final class TopicListCommand extends AdminCommand {
    @Option(names = "--internal", description = "Include internal topics such as __consumer_offsets.")
    boolean internal;

    @Override
    protected void run(Admin admin) {
        var names = await(
                admin.listTopics(new ListTopicsOptions().listInternal(internal)).names());
        List<TopicDescription> topics = new ArrayList<>(
                await(admin.describeTopics(names).allTopicNames()).values());
        topics.sort(Comparator.comparing(TopicDescription::name));
        if (json) {
            topics.forEach(topic -> printJson(JsonText.object(
                    "topic", topic.name(),
                    "topicId", topic.topicId().toString(),
                    "partitions", topic.partitions().size(),
                    "replicationFactor", replicationFactor(topic),
                    "internal", topic.isInternal())));
        } else {
            print(table(topics));
        }
    }

    private static String table(List<TopicDescription> topics) {
        if (topics.isEmpty()) {
            return "There are no topics. Create one with 'millrace topic create NAME'.\n";
        }
        var table = new Table("TOPIC", "PARTITIONS", "REPLICAS");
        topics.forEach(topic -> table.row(topic.name(), topic.partitions().size(), replicationFactor(topic)));
        return table.text();
    }

    /** The highest of all partitions, which may differ after reassignments. */
    private static int replicationFactor(TopicDescription topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .max()
                .orElse(0);
    }
}
