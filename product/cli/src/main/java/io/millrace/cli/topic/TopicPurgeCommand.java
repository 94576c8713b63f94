package io.millrace.cli.topic;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.report.AdminFacts;
import io.millrace.cli.report.LogOffsets;
import io.millrace.insight.lag.StartPoint;
import io.millrace.metadata.InternalTopics;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic purge}. */
@Command(
        name = "purge",
        header = "Delete records of a topic, and keep the topic.",
        description =
                "Consumers continue with the first remaining record. The result counts offsets, which include transaction markers and gaps from compaction.",
        footer = """
            Examples:
              millrace topic purge orders
              millrace topic purge orders --before 7d --dry-run\
            """)
final class TopicPurgeCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    String topic = "";

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description =
                    "Delete only records that are older than an age (15m, 2h, 7d) or a time (2026-01-31). Default: all.")
    @Nullable
    String before;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        TopicDescription description = describeTopic(admin, topic);
        List<TopicPartition> partitions = description.partitions().stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
        var logs = new LogOffsets(admin, partitions);
        Map<TopicPartition, Long> starts = logs.list(OffsetSpec.earliest());
        Map<TopicPartition, Long> firstKept = logs.at(
                before == null ? new StartPoint.End() : new StartPoint.Time(PointOption.parseTime("--before", before)),
                client,
                this::warn);

        // Transaction markers and gaps from compaction have offsets too, so there can be fewer records.
        long offsets = partitions.stream()
                .mapToLong(each -> Math.max(0, firstKept.getOrDefault(each, 0L) - starts.getOrDefault(each, 0L)))
                .sum();
        String amount = offsets + (offsets == 1 ? " offset" : " offsets") + " of topic " + topic;
        if (!isConfirmed(confirmation, () -> change(admin, amount))) {
            return;
        }
        deleteRecords(admin, firstKept);
        printResult("Purged " + amount + '.', "topic", topic, "deletedRecords", offsets);
    }

    private String change(Admin admin, String amount) {
        if (isOnlyCompacted(admin)) {
            throw CliException.failed(onlyCompacted());
        }
        var use = new TopicUse(admin);
        return "This deletes " + amount + use.place() + " for good." + use.warning(topic);
    }

    private boolean isCopied(Admin admin) {
        return operations(admin).find(StandbyStatus.TYPE, new OperationType.Empty()).stream()
                .flatMap(status -> status.topics().stream())
                .anyMatch(copy -> copy.name().equals(topic));
    }

    private void deleteRecords(Admin admin, Map<TopicPartition, Long> firstKept) {
        try {
            await(admin.deleteRecords(firstKept.entrySet().stream()
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey, kept -> RecordsToDelete.beforeOffset(kept.getValue()))))
                    .all());
        } catch (PolicyViolationException e) {
            if (isCopied(admin)) {
                throw CliException.failed(
                        "Cannot purge topic " + topic + ", because this cluster is a standby. Purge it on the primary.",
                        e);
            }
            throw CliException.failed(onlyCompacted(), e);
        }
    }

    private String onlyCompacted() {
        if (InternalTopics.isOfBrokersOrWorkers(topic)) {
            return "Cannot purge topic " + topic + ", because it holds the state of the cluster.";
        }
        return "Cannot purge topic " + topic
                + ", because its cleanup.policy lacks 'delete'. A purge would also delete"
                + " the current values of keys. To allow that, run 'millrace config set cleanup.policy=compact,delete"
                + " retention.ms=-1 retention.bytes=-1 --topic " + topic + "'.";
    }

    /** False without the permission to read the configuration. */
    private boolean isOnlyCompacted(Admin admin) {
        return TopicConfig.CLEANUP_POLICY_COMPACT.equals(
                AdminFacts.topicConfig(admin, topic).get(TopicConfig.CLEANUP_POLICY_CONFIG));
    }
}
