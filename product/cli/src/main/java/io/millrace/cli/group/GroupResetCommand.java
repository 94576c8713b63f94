package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.cli.report.GroupLagReader;
import io.millrace.cli.report.LogOffsets;
import io.millrace.insight.change.Removals;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.OffsetWriter;
import io.millrace.insight.lag.StartPoint;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace group reset}. */
@Command(
        name = "reset",
        header = "Set where a consumer group or share group continues to read.",
        description = "The group must have no members. A share group gets all records from there again, also finished"
                + " ones.",
        footer = """
            --from takes the same values as that of 'millrace consume', such as beginning, end, 42, -10, 15m and
            2026-01-31.

            Examples:
              millrace group reset billing --from beginning
              millrace group reset billing --from beginning --out-of-range
              millrace group reset billing --from-file offsets.csv
              millrace group reset billing --from 2h --topic orders --dry-run\
            """)
final class GroupResetCommand extends AdminCommand {

    @Parameters(paramLabel = "GROUP", description = "Id of the group.")
    String group = "";

    @Option(
            names = {"-f", "--from"},
            paramLabel = "START",
            description = "Where the group continues, see below.")
    String from = "";

    @Option(
            names = "--from-file",
            paramLabel = "FILE",
            description = "Instead of --from: a file with lines of TOPIC,PARTITION,OFFSET.")
    @Nullable
    Path file;

    @Option(
            names = "--topic",
            split = ",",
            paramLabel = "TOPIC",
            description =
                    "Only this topic, or several separated by commas. Default: all topics that the group has read.")
    List<String> topics = List.of();

    @Option(
            names = "--out-of-range",
            description = "Only the partitions whose offset is no longer in the topic, as after retention.")
    boolean onlyOutOfRange;

    @Option(names = "--create", description = "Create a consumer group if there is none with this id.")
    boolean create;

    @Mixin
    Confirmation confirmation = new Confirmation();

    GroupResetCommand() {
        client.useClientId("millrace-group-reset");
    }

    @Override
    protected void run(Admin admin) {
        if (from.isEmpty() == (file == null) || (file != null && !topics.isEmpty())) {
            throw CliException.usage("Use either --from START, with or without --topic, or --from-file FILE.");
        }
        Optional<GroupLagReader> found = GroupLagReader.find(admin, group);
        if (found.isEmpty() && !create) {
            throw CliException.groupNotFound(group);
        }
        boolean isShareGroup = found.filter(GroupLagReader::isShare).isPresent();
        Map<TopicPartition, @Nullable OffsetAndMetadata> before =
                found.map(GroupLagReader::offsets).orElse(Map.of());
        Map<TopicPartition, Long> offsets =
                file == null ? offsetsAtStart(admin, before.keySet()) : withinLogs(admin, OffsetsFile.read(file));
        Map<TopicPartition, String> metadata =
                onlyOutOfRange ? outOfRange(admin, isShareGroup, offsets.keySet(), before) : Map.of();
        if (onlyOutOfRange) {
            offsets.keySet().retainAll(metadata.keySet());
        }
        if (confirmation.isDryRun()) {
            Optional.of(Removals.membersNote(new AdminChangeFacts(admin), group).strip())
                    .filter(note -> !note.isEmpty())
                    .ifPresent(this::warn);
        } else if (!offsets.isEmpty()) {
            confirmation.ask(() -> "Group " + group + " will continue here:\n\n" + table(offsets, before));
            Map<TopicPartition, OffsetWriter.Position> committed = new HashMap<>();
            offsets.forEach((partition, offset) ->
                    committed.put(partition, new OffsetWriter.Position(offset, metadata.getOrDefault(partition, ""))));
            CoordinatorClient.change(client, admin, group, isShareGroup, writer -> writer.set(committed));
        }
        print(offsets, before);
    }

    /** Returns the metadata of each offset outside its log. It is kept, because a continuous query has the state of its windows there. */
    private Map<TopicPartition, String> outOfRange(
            Admin admin,
            boolean isShareGroup,
            Set<TopicPartition> partitions,
            Map<TopicPartition, @Nullable OffsetAndMetadata> committed) {
        if (isShareGroup) {
            throw CliException.usage("'" + group
                    + "' is a share group, which passes deleted records by itself. Leave out --out-of-range.");
        }

        Map<TopicPartition, String> metadata = new HashMap<>();
        new LogOffsets(admin, partitions).ranges().forEach((partition, log) -> {
            OffsetAndMetadata at = committed.get(partition);
            if (at != null && new StartPoint.Offset(at.offset()).offsetIn(log, -1) != at.offset()) {
                metadata.put(partition, at.metadata());
            }
        });
        return metadata;
    }

    private Map<TopicPartition, Long> offsetsAtStart(Admin admin, Set<TopicPartition> read) {
        StartPoint start = PointOption.parse("--from", from);
        Collection<TopicPartition> partitions = topics.isEmpty() ? read : partitionsOf(admin, topics);
        if (partitions.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "Group '" + group + "' has not read any topic. Name one with --topic.");
        }
        Map<TopicPartition, Long> offsets = new TreeMap<>(PARTITION_ORDER);
        offsets.putAll(new LogOffsets(admin, partitions).at(start, client, this::warn));
        return offsets;
    }

    private Map<TopicPartition, Long> withinLogs(Admin admin, Map<TopicPartition, Long> wanted) {
        Set<TopicPartition> unknown = new HashSet<>(wanted.keySet());
        partitionsOf(
                        admin,
                        unknown.stream().map(TopicPartition::topic).distinct().toList())
                .forEach(unknown::remove);
        if (!unknown.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "These partitions do not exist: " + unknown + ". Remove their lines from " + file + '.');
        }
        Map<TopicPartition, Range> logs = new LogOffsets(admin, wanted.keySet()).ranges();
        Map<TopicPartition, Long> offsets = new TreeMap<>(PARTITION_ORDER);
        wanted.forEach((partition, offset) -> {
            long nearest = new StartPoint.Offset(offset).offsetIn(Objects.requireNonNull(logs.get(partition)), -1);
            if (nearest != offset) {
                warn(partition + " has no offset " + offset + ". The nearest is " + nearest + '.');
            }
            offsets.put(partition, nearest);
        });
        return offsets;
    }

    private static Collection<TopicPartition> partitionsOf(Admin admin, List<String> topics) {
        var described = admin.describeTopics(topics).topicNameValues();
        return topics.stream()
                .distinct()
                .map(name -> awaitTopic(name, described.get(name)))
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(index -> new TopicPartition(topic.name(), index)))
                .toList();
    }

    private void print(Map<TopicPartition, Long> offsets, Map<TopicPartition, @Nullable OffsetAndMetadata> before) {
        boolean dryRun = confirmation.isDryRun();
        if (json) {
            printJson(JsonText.object(
                    "group",
                    group,
                    "reset",
                    !dryRun,
                    "partitions",
                    offsets.entrySet().stream()
                            .map(entry -> JsonText.object(
                                    "topic",
                                    entry.getKey().topic(),
                                    "partition",
                                    entry.getKey().partition(),
                                    "offset",
                                    entry.getValue(),
                                    "previous",
                                    offset(before.get(entry.getKey()))))
                            .toList()));
            return;
        }
        if (offsets.isEmpty()) {
            print("Nothing has changed: no offset of group " + group + " is out of range.\n");
            return;
        }

        print((dryRun ? "Nothing has changed. Without --dry-run, group " : "Group ") + group + " continues here:\n\n"
                + table(offsets, before));
    }

    private static String table(
            Map<TopicPartition, Long> offsets, Map<TopicPartition, @Nullable OffsetAndMetadata> before) {
        var table = new Table("TOPIC", "PARTITION", "NEXT OFFSET", "PREVIOUS");
        offsets.forEach((id, offset) -> table.row(id.topic(), id.partition(), offset, offset(before.get(id))));
        return table.text();
    }

    private static @Nullable Long offset(@Nullable OffsetAndMetadata committed) {
        return committed == null ? null : committed.offset();
    }
}
