package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.RequestRetries;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.CommittedValues;
import io.millrace.migration.records.PartitionRange;
import io.millrace.protocol.ConnectTopics;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Copies connectors and their offsets by key, into topics that cannot become exact copies because a worker of the target has written to
 * them. Workers read these topics from the start, so the offsets of their records have no meaning. Used by one thread.
 */
final class ConnectorCopy {
    private static final String RUNNING =
            "Connectors are not copied while a worker runs in the target, because it would start them at once."
                    + " Stop the workers of the target, and run the command again.";

    private final BatchSource source;
    private final ClusterLogs target;
    private final TransferWarnings warnings;
    private final Map<String, Sides> topics = new TreeMap<>();
    private final Set<String> restoredStopped = new HashSet<>();
    private List<PartitionRange> copied = List.of();

    private record Sides(CommittedValues source, CommittedValues target) {}

    ConnectorCopy(BatchSource source, ClusterLogs target, TransferWarnings warnings) {
        this.source = source;
        this.target = target;
        this.warnings = warnings;
    }

    void add(String topic) {
        topics.put(topic, new Sides(new CommittedValues(source), new CommittedValues(target)));
        warnings.add(
                "The target has other records in the topics of Connect, as after a worker has run there. The connectors of the"
                        + " source and their offsets are added to them.");
    }

    /** Copies a topic of configurations so that its connectors are stopped, and those of the target stay as they are. */
    void addStopped(String topic) {
        topics.put(topic, new Sides(new CommittedValues(source), new CommittedValues(target)));
        restoredStopped.add(topic);
    }

    boolean contains(String topic) {
        return topics.containsKey(topic);
    }

    /** The number of offsets in the snapshot that are not read. */
    long lag(ClusterSnapshot snapshot) {
        Map<TopicPartition, Long> ends =
                copied.stream().collect(Collectors.toMap(PartitionRange::partition, PartitionRange::end));
        return ranges(snapshot).stream()
                .mapToLong(range ->
                        range.from(ends.getOrDefault(range.partition(), 0L)).offsets())
                .sum();
    }

    /** Statuses describe the workers of the source, and are left out. */
    private List<PartitionRange> ranges(ClusterSnapshot snapshot) {
        return snapshot.ranges().stream()
                .filter(range -> contains(range.partition().topic()))
                .filter(range -> ConnectTopics.hasConfigs(range.partition().topic())
                        || ConnectTopics.hasOffsets(range.partition().topic()))
                .toList();
    }

    void copy(ClusterSnapshot snapshot) {
        List<PartitionRange> ranges = ranges(snapshot);
        if (ranges.equals(copied) && !warnings.omissions().contains(RUNNING)) {
            return;
        }
        ranges.forEach(range -> sides(range.partition().topic()).source().read(range));
        Map<String, ConnectorChanges> changes = plan(ranges);
        boolean mustWait =
                changes.values().stream().anyMatch(each -> !each.records().isEmpty()) && hasRunningWorker();
        if (mustWait) {
            warnings.addOmission(RUNNING);
        } else {
            // Offsets come first: after an interruption, no connector is there without them.
            changes.keySet().stream()
                    .sorted(Comparator.comparing(ConnectTopics::hasConfigs))
                    .forEach(topic -> write(
                            topic, Objects.requireNonNull(changes.get(topic)).records()));
            changes.values().forEach(each -> warnOfStopped(each.stopped()));
            warnings.resolve(RUNNING);
        }
        copied = ranges;
    }

    private void warnOfStopped(Set<String> connectors) {
        if (!connectors.isEmpty()) {
            warnings.add(
                    "These connectors and queries are restored stopped, because they use the systems of the original cluster: "
                            + String.join(", ", connectors) + ". Start each with 'millrace connector resume NAME'.");
        }
    }

    private Map<String, ConnectorChanges> plan(List<PartitionRange> ranges) {
        Map<String, ConnectorChanges> changes = new HashMap<>();
        List<String> configsFirst = ranges.stream()
                .map(range -> range.partition().topic())
                .distinct()
                .sorted(Comparator.comparing(ConnectTopics::hasOffsets))
                .toList();
        for (String topic : configsFirst) {
            Sides sides = sides(topic);
            for (TopicPartition partition : partitions(topic)) {
                sides.target()
                        .read(new PartitionRange(
                                partition, target.startOffset(partition), target.endOffset(partition), true));
            }
            ConnectorChanges planned = ConnectTopics.hasConfigs(topic)
                    ? planConfigs(topic, sides.source().latest(), sides.target().latest())
                    : ConnectorChanges.ofOffsets(
                            sides.source().latest(),
                            sides.target().latest(),
                            Optional.ofNullable(changes.get(ConnectTopics.configsOf(topic)))
                                    .map(ConnectorChanges::kept)
                                    .orElse(Set.of()));
            planned.kept()
                    .forEach(name ->
                            warnings.add("The target keeps its own configuration, state or offsets of connector " + name
                                    + ", which differ from those of the source."));
            changes.put(topic, planned);
        }
        return changes;
    }

    private ConnectorChanges planConfigs(
            String topic, Map<Bytes, CommittedValues.Value> wanted, Map<Bytes, CommittedValues.Value> present) {
        if (!restoredStopped.contains(topic)) {
            return ConnectorChanges.ofConfigs(wanted, present);
        }
        ConnectorChanges changes = ConnectorChanges.ofRestoredConfigs(wanted, present);
        changes.records().forEach(change -> {
            List<String> hidden = change.hiddenKeys();
            if (!hidden.isEmpty()) {
                warnings.add("The backup has " + Password.HIDDEN + " instead of these settings of "
                        + Utils.utf8(change.key().get()).replaceFirst("-", " ") + ": " + String.join(", ", hidden)
                        + ". Set them before you start it.");
            }
        });
        return changes;
    }

    private boolean hasRunningWorker() {
        return RequestRetries.call(() -> await(target.admin().listGroups().all())).stream()
                .anyMatch(group -> group.protocol().equals("connect")
                        && !group.groupState().equals(Optional.of(GroupState.EMPTY)));
    }

    private void write(String topic, List<ConnectorChanges.Change> records) {
        List<TopicPartition> partitions = partitions(topic);
        for (ConnectorChanges.Change change : records) {
            Bytes key = change.key();
            // Later values of the key must follow in the same partition, which Kafka's producer chooses in this way.
            TopicPartition partition = partitions.get(Utils.toPositive(Utils.murmur2(key.get())) % partitions.size());
            RequestRetries.call(() -> append(partition, key, change.value()));
        }
    }

    private long append(TopicPartition partition, Bytes key, @Nullable Bytes value) {
        long end = target.endOffset(partition);
        if (!target.append(partition, CommittedValues.copiedBatch(end, System.currentTimeMillis(), key, value))) {
            throw new OffsetNotAvailableException(
                    "Others write to " + partition + ". Stop them, and run the command again");
        }
        return end;
    }

    private List<TopicPartition> partitions(String topic) {
        TopicDescription described = RequestRetries.call(() -> await(
                target.admin().describeTopics(List.of(topic)).topicNameValues().get(topic)));
        return IntStream.range(0, described.partitions().size())
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    private Sides sides(String topic) {
        return Objects.requireNonNull(topics.get(topic));
    }
}
