package io.millrace.cli.topic;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.cli.report.LogOffsets;
import io.millrace.insight.change.TopicHarm;
import io.millrace.insight.lag.StartPoint;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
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

        long offsets = partitions.stream()
                .mapToLong(each -> Math.max(0, firstKept.getOrDefault(each, 0L) - starts.getOrDefault(each, 0L)))
                .sum();
        if (!isConfirmed(confirmation, () -> change(admin, offsets))) {
            return;
        }
        deleteRecords(admin, firstKept);
        printResult("Purged " + TopicHarm.offsetsOf(topic, offsets) + '.', "topic", topic, "deletedRecords", offsets);
    }

    private String change(Admin admin, long offsets) {
        var changes = new TopicHarm(new AdminChangeFacts(admin));
        if (changes.isOnlyCompacted(topic)) {
            throw CliException.failed(TopicHarm.purgeRefusal(topic));
        }
        return changes.purge(topic, offsets);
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
            throw CliException.failed(TopicHarm.purgeRefusal(topic), e);
        }
    }
}
