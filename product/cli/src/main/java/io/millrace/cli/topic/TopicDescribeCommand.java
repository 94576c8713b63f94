package io.millrace.cli.topic;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.PinRow;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.TieredRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.ActivityClient;
import io.millrace.cli.report.LogOffsets;
import io.millrace.metadata.state.PinnedPartitions;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.Amounts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace topic describe}. */
@Command(name = "describe", header = "Show the size, rate, partitions and configuration of topics.", footer = """
    Examples:
      millrace topic describe orders
      millrace topic describe orders --json\
    """)
final class TopicDescribeCommand extends AdminCommand {
    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Names of the topics.")
    List<String> topics = List.of();

    @Override
    protected void run(Admin admin) {
        for (String name : topics) {
            TopicDescription topic = describeTopic(admin, name);
            var details = new Details(
                    topic,
                    topicConfigs(admin, name),
                    offsets(admin, topic, OffsetSpec.earliest()),
                    offsets(admin, topic, OffsetSpec.latest()),
                    report(admin, Subject.TOPICS, name, TopicRow.class).findFirst(),
                    report(admin, Subject.PINS, name, PinRow.class)
                            .map(PinRow::partitions)
                            .collect(Collectors.joining()),
                    new TieredDetails(
                            report(admin, Subject.TIERED, name, TieredRow.class).toList()));
            printTextOrJson(details.text(), details.toJson());
        }
    }

    /** Returns nothing for Apache Kafka, whose ACLs can also refuse the report's name. */
    private static <R extends Record> Stream<R> report(Admin admin, Subject subject, String name, Class<R> row) {
        try {
            return ActivityClient.rows(admin, subject, name, row);
        } catch (TopicAuthorizationException unsupported) {
            return Stream.empty();
        }
    }

    /** The configuration of the topic itself, without the broker's defaults. */
    private static SortedMap<String, String> topicConfigs(Admin admin, String name) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        SortedMap<String, String> configs = new TreeMap<>();
        for (ConfigEntry entry : await(
                        admin.describeConfigs(List.of(resource)).values().get(resource))
                .entries()) {
            if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                configs.put(entry.name(), String.valueOf(entry.value()));
            }
        }
        return configs;
    }

    private static Map<Integer, Long> offsets(Admin admin, TopicDescription topic, OffsetSpec spec) {
        List<TopicPartition> led = topic.partitions().stream()
                .filter(partition -> partition.leader() != null)
                .map(partition -> new TopicPartition(topic.name(), partition.partition()))
                .toList();
        Map<Integer, Long> offsets = new HashMap<>();
        new LogOffsets(admin, led).list(spec).forEach((id, offset) -> offsets.put(id.partition(), offset));
        return offsets;
    }

    /** The output for one topic. Partitions without a leader have no offsets. */
    private record Details(
            TopicDescription topic,
            SortedMap<String, String> configs,
            Map<Integer, Long> startOffsets,
            Map<Integer, Long> endOffsets,
            Optional<TopicRow> usage,
            String pinned,
            TieredDetails tiered) {

        private static String usageText(TopicRow row) {
            return "\nSize: " + Amounts.bytes((double) row.sizeBytes()) + " in all running replicas\nRate: "
                    + Amounts.byteRate(row.bytesInPerSecond()) + " in (" + Amounts.decimal(row.recordsInPerSecond())
                    + " records/s), " + Amounts.byteRate(row.bytesOutPerSecond()) + " out";
        }

        String text() {
            var table = new Table("PARTITION", "LEADER", "REPLICAS", "IN SYNC", "START", "END", "RECORDS");
            for (TopicPartitionInfo partition : topic.partitions()) {
                Long start = startOffsets.get(partition.partition());
                Long end = endOffsets.get(partition.partition());
                table.row(
                        partition.partition(),
                        leader(partition) < 0 ? "none" : leader(partition),
                        commaSeparated(ids(partition.replicas())),
                        commaSeparated(ids(partition.isr())),
                        start,
                        end,
                        start == null || end == null ? null : end - start);
            }
            return "Topic " + topic.name() + "  id " + topic.topicId() + "\nConfiguration: "
                    + (configs.isEmpty() ? "defaults of the broker" : configs)
                    + usage.map(Details::usageText).orElse("") + tiered.summary()
                    + (pinned.isEmpty() ? "" : "\nPinned partitions: " + pinned) + "\n\n" + table.text()
                    + tiered.table();
        }

        Map<String, @Nullable Object> toJson() {
            Map<String, @Nullable Object> object = JsonText.object(
                    "topic", topic.name(),
                    "topicId", topic.topicId().toString(),
                    "internal", topic.isInternal(),
                    "configs", configs,
                    "partitions", topic.partitions().stream().map(this::toJson).toList());
            if (!pinned.isEmpty()) {
                object.put(
                        "pinnedPartitions",
                        PinnedPartitions.parse(pinned).indexes().stream()
                                .boxed()
                                .toList());
            }
            usage.map(RecordJson::fields).ifPresent(object::putAll);
            tiered.toJson().ifPresent(storage -> object.put("tieredStorage", storage));
            return object;
        }

        private Map<String, @Nullable Object> toJson(TopicPartitionInfo partition) {
            return JsonText.object(
                    "partition", partition.partition(),
                    "leader", leader(partition),
                    "replicas", ids(partition.replicas()),
                    "isr", ids(partition.isr()),
                    "startOffset", startOffsets.getOrDefault(partition.partition(), -1L),
                    "endOffset", endOffsets.getOrDefault(partition.partition(), -1L));
        }

        private static int leader(TopicPartitionInfo partition) {
            Node leader = partition.leader();
            return leader == null ? -1 : leader.id();
        }

        private static List<Integer> ids(List<Node> nodes) {
            return nodes.stream().map(Node::id).toList();
        }

        private static String commaSeparated(List<Integer> ids) {
            return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
    }
}
