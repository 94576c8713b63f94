package io.millrace.cli.topic;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.MetadataProbe;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace topic list}. */
@Command(name = "list", header = "List topics.", footer = """
    Examples:
      millrace topic list
      millrace topic list --internal --json\
    """)
final class TopicListCommand extends ResultCommand {
    @Mixin
    ClientOptions client = new ClientOptions();

    @Option(names = "--internal", description = "Include internal topics such as __consumer_offsets.")
    boolean internal;

    /** One Metadata request has all that is needed. The admin client would describe the topics page by page. */
    @Override
    public Integer call() {
        List<MetadataResponseTopic> topics = new MetadataProbe(client)
                .cluster().topics().stream()
                        .filter(topic -> internal || !topic.isInternal())
                        .sorted(Comparator.comparing(MetadataResponseTopic::name))
                        .toList();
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
        return ExitCode.DONE;
    }

    private static String table(List<MetadataResponseTopic> topics) {
        if (topics.isEmpty()) {
            return "There are no topics. Create one with 'millrace topic create NAME'.\n";
        }
        var table = new Table("TOPIC", "PARTITIONS", "REPLICAS");
        topics.forEach(topic -> table.row(topic.name(), topic.partitions().size(), replicationFactor(topic)));
        return table.text();
    }

    /** The highest of all partitions, which may differ after reassignments. */
    private static int replicationFactor(MetadataResponseTopic topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> partition.replicaNodes().size())
                .max()
                .orElse(0);
    }
}
