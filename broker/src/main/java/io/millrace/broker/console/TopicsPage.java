package io.millrace.broker.console;

import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import io.millrace.broker.lag.LeaderLogs.Range;
import io.millrace.broker.metrics.PartitionStates;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/** Lists and describes topics. */
final class TopicsPage {
    private static final int ROWS_MAX = 100;

    private final ConsoleView view;
    private final GroupOffsets groups;
    private final TopicGrowth growth;

    TopicsPage(ConsoleView view, GroupOffsets groups, TopicGrowth growth) {
        this.view = view;
        this.groups = groups;
        this.growth = growth;
    }

    /** @param bytesPerSecond 0 until it is known */
    private record Row(TopicImage topic, long bytes, double bytesPerSecond, long unhealthy) {}

    JsonObject list(ConsoleRequest request) throws ConsoleException {
        String search = request.find("search").orElse("").toLowerCase(Locale.ROOT);
        boolean internal = request.flag("internal");
        Map<String, Long> sizes = LogDirUsage.read(view).topics();
        Map<String, Double> rates = growth.update(sizes, System.nanoTime());
        List<Row> rows = new ArrayList<>();
        for (TopicImage topic : view.image().topics().values()) {
            if ((internal || !Topic.isInternal(topic.name()))
                    && topic.name().toLowerCase(Locale.ROOT).contains(search)) {
                rows.add(new Row(
                        topic,
                        sizes.getOrDefault(topic.name(), 0L),
                        rates.getOrDefault(topic.name(), 0.0),
                        topic.partitions().stream()
                                .filter(TopicsPage::isUnhealthy)
                                .count()));
            }
        }
        rows.sort(order(request.find("sort").orElse("name")));
        long from = Math.max(0, request.number("from", 0));
        return new JsonObject()
                .put("total", rows.size())
                .put("from", from)
                .put(
                        "topics",
                        rows.stream()
                                .skip(from)
                                .limit(ROWS_MAX)
                                .map(TopicsPage::json)
                                .toList());
    }

    private static boolean isUnhealthy(PartitionImage partition) {
        return !partition.hasLeader() || PartitionStates.isUnderReplicated(partition);
    }

    private static Comparator<Row> order(String sort) {
        Comparator<Row> byName = Comparator.comparing(row -> row.topic().name());
        return switch (sort) {
            case "size" -> Comparator.comparingLong(Row::bytes).reversed().thenComparing(byName);
            case "growth" ->
                Comparator.comparingDouble(Row::bytesPerSecond).reversed().thenComparing(byName);
            case "partitions" ->
                Comparator.<Row>comparingInt(row -> row.topic().partitions().size())
                        .reversed()
                        .thenComparing(byName);
            default -> byName;
        };
    }

    private static JsonObject json(Row row) {
        return new JsonObject()
                .put("name", row.topic().name())
                .put("partitions", row.topic().partitions().size())
                .put("replicas", row.topic().partitions().getFirst().replicas().size())
                .put("bytes", row.bytes())
                .put("bytesPerSecond", Math.round(row.bytesPerSecond()))
                .put("unhealthy", row.unhealthy());
    }

    JsonObject describe(ConsoleRequest request) throws ConsoleException {
        TopicImage topic = view.topic(request.text("topic"));
        List<TopicPartition> ids = partitions(topic);
        Map<TopicPartition, Range> ranges = view.leaders().ranges(ids);
        List<JsonObject> partitions = new ArrayList<>();
        for (TopicPartition id : ids) {
            PartitionImage partition = topic.partitions().get(id.partition());
            Range range = ranges.get(id);
            partitions.add(new JsonObject()
                    .put("partition", id.partition())
                    .put("leader", partition.hasLeader() ? partition.leader() : null)
                    .put("replicas", partition.replicas())
                    .put("inSync", partition.inSync())
                    .put("start", range == null ? null : range.start())
                    .put("end", range == null ? null : range.end()));
        }
        return new JsonObject()
                .put("name", topic.name())
                .put("id", topic.id())
                .put("bytes", LogDirUsage.read(view).topics().getOrDefault(topic.name(), 0L))
                .put("configs", view.image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name())))
                .put("partitions", partitions)
                .put("groups", readers(topic.name()));
    }

    static List<TopicPartition> partitions(TopicImage topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList();
    }

    /** The groups with committed offsets in a topic. */
    private List<JsonObject> readers(String topic) {
        List<JsonObject> readers = new ArrayList<>();
        groups.lags(topic).forEach((group, lags) -> {
            if (!lags.isEmpty()) {
                readers.add(new JsonObject()
                        .put("group", group)
                        .put(
                                "lag",
                                lags.stream().mapToLong(PartitionLag::records).sum())
                        .put("behindMs", GroupOffsets.behindMs(lags)));
            }
        });
        return readers;
    }
}
