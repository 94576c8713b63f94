package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.insight.change.SettingUnits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic create}. */
@Command(name = "create", header = "Create topics.", footer = """
    Examples:
      millrace topic create orders
      millrace topic create orders --partitions 6 --config retention.ms=7d
      millrace topic create logs --config remote.storage.enable=true \\
        --config local.retention.ms=1h --config retention.ms=-1\
    """)
final class TopicCreateCommand extends AdminCommand {
    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Names of the topics.")
    List<String> topics = List.of();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Number of partitions. Default: num.partitions of the broker.")
    @Nullable
    Integer partitions;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Replicas of each partition. Default: default.replication.factor of the broker.")
    @Nullable
    Short replicationFactor;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Configuration of the topics, such as cleanup.policy=compact. May be repeated.")
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--if-not-exists", description = "Skip topics that exist instead of failing.")
    boolean ifNotExists;

    @Override
    protected void run(Admin admin) {
        CreateTopicsResult result =
                admin.createTopics(topics.stream().map(this::newTopic).toList());
        boolean warned = false;
        for (String topic : topics) {
            boolean created = awaitCreation(result, topic);
            if (created && !warned) {
                warned = true;
                warnOfKeysWithoutEffect(configs.keySet());
            }
            if (created) {
                int partitionCount = await(result.numPartitions(topic));
                printResult(
                        "Created topic " + topic + " with " + partitionCount
                                + (partitionCount == 1 ? " partition." : " partitions."),
                        "topic",
                        topic,
                        "created",
                        true,
                        "topicId",
                        await(result.topicId(topic)).toString(),
                        "partitions",
                        partitionCount,
                        "replicationFactor",
                        await(result.replicationFactor(topic)));
            } else {
                printResult("Topic " + topic + " exists already.", "topic", topic, "created", false);
            }
        }
    }

    private NewTopic newTopic(String topic) {
        return new NewTopic(topic, Optional.ofNullable(partitions), Optional.ofNullable(replicationFactor))
                .configs(SettingUnits.resolve(configs));
    }

    /** Returns false if the topic exists already and {@code --if-not-exists} is given. */
    private boolean awaitCreation(CreateTopicsResult result, String topic) {
        try {
            await(result.values().get(topic));
            return true;
        } catch (TopicExistsException e) {
            if (ifNotExists) {
                return false;
            }
            throw e;
        }
    }
}
