package io.millrace.cli.topic;

import io.millrace.api.report.DeletedTopicRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.insight.change.TopicHarm;
import io.millrace.system.Amounts;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic undelete}. */
@Command(
        name = "undelete",
        header = "Restore a deleted topic with its records, configuration and committed offsets.",
        description = "Works for deleted.topic.retention.ms after the deletion, by default one hour."
                + " 'millrace topic deleted' lists the topics that can be restored.",
        footer = """
        Examples:
          millrace topic undelete orders
          millrace topic undelete orders --as orders-old\
        """)
final class TopicUndeleteCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name that the topic had.")
    String topic = "";

    @Option(names = "--as", paramLabel = "NAME", description = "Restore it under another name.")
    @Nullable
    String newName;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "Topic id, if several deleted topics had this name. Default: the one deleted last.")
    @Nullable
    String id;

    @Option(
            names = "--retention-ms",
            paramLabel = "MS",
            description = "Raise its retention.ms, so that old records stay. -1 keeps them for ever.")
    @Nullable
    Long retentionMs;

    @Override
    protected void run(Admin admin) {
        var client = new DeletedTopicsClient(admin);
        List<DeletedTopicRow> candidates = client.named(topic);
        DeletedTopicRow deleted = candidates.stream()
                .filter(row -> id == null || row.topicId().equals(id))
                .findFirst()
                .orElseThrow(() -> DeletedTopicsClient.notFound(topic, id));
        String name = newName == null ? topic : newName;
        try {
            client.restore(deleted.topicId(), name, Optional.ofNullable(retentionMs));
        } catch (TopicExistsException e) {
            throw CliException.failed(
                    "A topic named '" + name + "' exists. Restore the deleted one under another name, such as:"
                            + " millrace topic undelete " + topic + (id == null ? "" : " --id " + id) + " --as " + name
                            + "-restored",
                    e);
        }
        printResult(
                "Restored topic " + topic + (name.equals(topic) ? "" : " as " + name) + ", which was deleted at "
                        + Amounts.time(deleted.deletedMs()) + ".",
                "topic",
                name,
                "deletedTopic",
                topic,
                "deletedTopicId",
                deleted.topicId(),
                "partitions",
                deleted.partitions());
        if (id == null && candidates.size() > 1) {
            warn("Earlier topics of that name can be restored too. List them with: millrace topic deleted " + topic);
        }
        if (!name.equals(topic)) {
            warn(TopicHarm.restoredAs(name));
        }
        warnOfPartitionsWithoutLeader(admin, name);
    }

    private void warnOfPartitionsWithoutLeader(Admin admin, String name) {
        try {
            List<Integer> offline =
                    await(admin.describeTopics(List.of(name)).topicNameValues().get(name)).partitions().stream()
                            .filter(partition -> partition.leader() == null
                                    || partition.leader().isEmpty())
                            .map(TopicPartitionInfo::partition)
                            .toList();
            if (!offline.isEmpty()) {
                warn("The partitions " + offline
                        + " have no leader until a broker with their records is" + " back. 'millrace topic describe "
                        + name + "' shows the replicas.");
            }
        } catch (KafkaException e) {
            warn("Cannot check yet whether all partitions have a leader: " + e.getMessage());
        }
    }
}
