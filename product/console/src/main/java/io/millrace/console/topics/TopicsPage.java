package io.millrace.console.topics;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.TieredRow;
import io.millrace.api.report.TieredTotals;
import io.millrace.console.groups.GroupOffsets;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConfigListing;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Groups;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.activity.PartitionStates;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Lists and describes topics. */
public record TopicsPage(ConsoleView view) {
    private static final int ROWS_MAX = 100;
    private static final TopicRow UNUSED = new TopicRow("", 0, 0, 0, 0);

    public JsonObject names(ConsoleRequest request) {
        return JsonObject.of(matching(request).stream().map(TopicImage::name).toList());
    }

    private List<TopicImage> matching(ConsoleRequest request) {
        return view.topics().stream()
                .filter(topic ->
                        (request.flag("internal") || !ConsoleView.isInternal(topic)) && request.finds(topic.name()))
                .toList();
    }

    /** With {@code details}, it also reads the offsets and the cleanup policy, but only of the topics that it returns. */
    public JsonObject list(ConsoleRequest request) throws ConsoleException, IOException {
        ActivityReport<TopicRow> report = view.report(Subject.TOPICS, "", TopicRow.class);
        Map<String, TopicRow> usage = byName(report);
        List<TopicImage> topics = matching(request);
        Groups groups = view.groups(_ -> true);
        String sort = request.find("sort").orElse("name");
        List<TopicImage> ordered = topics.stream()
                .sorted(Comparator.comparingDouble(rank(sort, topics, usage, groups))
                        .reversed())
                .toList();
        List<TopicImage> shown = (request.flag("reverse") ? ordered.reversed() : ordered)
                .stream()
                        .skip(Math.max(0, request.number("from", 0)))
                        .limit(ROWS_MAX)
                        .toList();
        Map<String, List<JsonObject>> readers = new GroupOffsets(view)
                .readers(groups, shown.stream().map(TopicImage::name).collect(Collectors.toSet()));
        List<TopicImage> detailed = request.flag("details") ? shown : List.of();
        Map<String, String> policies = cleanupPolicies(detailed);
        Map<TopicPartition, Range> ranges = ranges(detailed);
        return new JsonObject()
                .put("total", topics.size())
                .put("missingBrokers", missingBrokers(report, groups))
                .put(
                        "topics",
                        shown.stream()
                                .map(topic -> json(topic, usage, readers)
                                        .put("records", records(topic, ranges))
                                        .put("cleanupPolicy", policies.get(topic.name())))
                                .toList());
    }

    /** The largest value comes first. Records and lag are read for all topics only if they decide the order. */
    private ToDoubleFunction<TopicImage> rank(
            String sort, List<TopicImage> topics, Map<String, TopicRow> usage, Groups groups) {
        return switch (sort) {
            case "size" ->
                topic -> (double) usage.getOrDefault(topic.name(), UNUSED).sizeBytes();
            case "growth" -> topic -> usage.getOrDefault(topic.name(), UNUSED).bytesInPerSecond();
            case "partitions" -> topic -> topic.partitions().size();
            case "replicas" -> TopicsPage::replicas;
            case "records" -> {
                Map<TopicPartition, Range> ranges = ranges(topics);
                yield topic ->
                        Objects.requireNonNullElse(records(topic, ranges), -1L).doubleValue();
            }
            case "lag" -> {
                Map<String, Long> lags = new GroupOffsets(view).largestLags(groups);
                yield topic -> lags.getOrDefault(topic.name(), -1L).doubleValue();
            }
            default -> _ -> 0;
        };
    }

    private Map<TopicPartition, Range> ranges(List<TopicImage> topics) {
        return view.ranges(topics.stream()
                .flatMap(topic -> ConsoleView.partitions(topic).stream())
                .toList());
    }

    private static int replicas(TopicImage topic) {
        return topic.partitions().getFirst().targetReplicas().size();
    }

    /** Leaves out the topics whose configuration the user may not describe. */
    private Map<String, String> cleanupPolicies(List<TopicImage> topics) throws IOException {
        List<String> allowed = topics.stream()
                .map(TopicImage::name)
                .filter(name -> view.allows(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, name))
                .toList();
        return allowed.isEmpty()
                ? Map.of()
                : new ConfigListing(view, view.brokerId()).ofTopics(allowed, TopicConfig.CLEANUP_POLICY_CONFIG);
    }

    /** Counts offsets, so it includes compacted records and transaction markers. Null if the range of a partition is not known. */
    private static @Nullable Long records(TopicImage topic, Map<TopicPartition, Range> ranges) {
        long records = 0;
        for (TopicPartition id : ConsoleView.partitions(topic)) {
            Range range = ranges.get(id);
            if (range == null) {
                return null;
            }
            records += Math.max(0, range.end() - range.start());
        }
        return records;
    }

    private static Set<Integer> missingBrokers(ActivityReport<TopicRow> report, Groups groups) {
        Set<Integer> missing = new TreeSet<>(report.missingBrokers());
        missing.addAll(groups.missingBrokers());
        return missing;
    }

    private static Map<String, TopicRow> byName(ActivityReport<TopicRow> report) {
        return report.rows().stream().collect(Collectors.toMap(TopicRow::topic, row -> row));
    }

    private static boolean isUnhealthy(PartitionImage partition) {
        return !partition.hasLeader() || PartitionStates.isUnderReplicated(partition);
    }

    private static JsonObject json(
            TopicImage topic, Map<String, TopicRow> usage, Map<String, List<JsonObject>> readers) {
        TopicRow used = usage.getOrDefault(topic.name(), UNUSED);
        return new JsonObject()
                .put("name", topic.name())
                .put("partitions", topic.partitions().size())
                .put("replicas", replicas(topic))
                .put("bytes", used.sizeBytes())
                .put("bytesPerSecond", used.bytesInPerSecond())
                .put("recordsPerSecond", used.recordsInPerSecond())
                .put(
                        "unhealthy",
                        topic.partitions().stream()
                                .filter(TopicsPage::isUnhealthy)
                                .count())
                .put("groups", readers.getOrDefault(topic.name(), List.of()));
    }

    public JsonObject describe(ConsoleRequest request) throws ConsoleException, IOException {
        TopicImage topic = view.topic(request.text("topic"), AclOperation.DESCRIBE);
        List<TopicPartition> ids = ConsoleView.partitions(topic);
        Map<TopicPartition, Range> ranges = view.ranges(ids);
        List<TieredRow> tiered =
                view.report(Subject.TIERED, topic.name(), TieredRow.class).rows();
        Map<Integer, Long> localStarts = tiered.stream()
                .filter(row -> row.localStartOffset() >= 0)
                .collect(Collectors.toMap(TieredRow::partition, TieredRow::localStartOffset));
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
                    .put("localStart", localStarts.get(id.partition()))
                    .put("end", range == null ? null : range.end()));
        }
        ActivityReport<TopicRow> report = view.report(Subject.TOPICS, topic.name(), TopicRow.class);
        Groups groups = view.groups(_ -> true);
        return json(topic, byName(report), new GroupOffsets(view).readers(groups, Set.of(topic.name())))
                .put("missingBrokers", missingBrokers(report, groups))
                .put("records", records(topic, ranges))
                .put("cleanupPolicy", cleanupPolicies(List.of(topic)).get(topic.name()))
                .put("undeleteMs", InternalTopics.contains(topic) ? 0 : view.deletedTopicRetentionMs())
                .put("tiered", TieredTotals.of(tiered).orElse(null))
                .put("allowed", view.allowed(ResourceType.TOPIC, topic.name()))
                .put(Basis.ofTopic(topic))
                .put("layout", partitions);
    }

    /** All keys with their effective values. */
    public JsonObject configuration(ConsoleRequest request) throws ConsoleException, IOException {
        String name =
                view.topic(request.text("topic"), AclOperation.DESCRIBE_CONFIGS).name();
        return new ConfigListing(view, view.brokerId())
                .json(new ConfigResource(ConfigResource.Type.TOPIC, name), Basis.ofTopic(view, name));
    }
}
