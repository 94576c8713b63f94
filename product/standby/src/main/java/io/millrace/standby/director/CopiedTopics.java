package io.millrace.standby.director;

import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.client.AdminResponses;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.SnapshotReader;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.records.PartitionRange;
import io.millrace.standby.operation.DescribePrimaryOperation;
import io.millrace.system.Amounts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the primary's topics here, marks them as copies, and follows their changes. Used by the director's thread. */
final class CopiedTopics {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedTopics.class);

    private final Clusters clusters;
    private final EffectiveConfig config;
    private final TopicSelection selection;
    private final DelayedLosses losses;

    /** The topics that are not copied now, with the reasons. */
    private Map<String, StandbyStatus.Topic> exceptions = Map.of();

    /** The offsets that only this cluster still has, by topic. */
    private Map<String, Long> purgedOffsets = Map.of();

    /** Knows what it has copied. */
    private @Nullable ClusterCopy updates;

    CopiedTopics(Clusters clusters, EffectiveConfig config, StandbyLink link) {
        this.clusters = clusters;
        this.config = config;
        this.selection = new TopicSelection(link.included(), link.excluded());
        this.losses = new DelayedLosses(link.keepMs());
    }

    Map<String, StandbyStatus.Topic> exceptions() {
        return exceptions;
    }

    /** Returns sentences about the delayed changes of a topic that the primary has, or empty text. */
    String heldBack(String topic) {
        return heldBack(topic, "first " + purgedOffsets.get(topic));
    }

    /** The same without the number of purged offsets, which changes all the time. */
    String heldBackWithoutCounts(String topic) {
        return heldBack(topic, "first");
    }

    private String heldBack(String topic, String first) {
        return Stream.concat(
                        losses.delayedSettings(topic)
                                .map(setting -> "The primary has " + setting + '.'
                                        + (setting.startsWith(TopicConfig.CLEANUP_POLICY_CONFIG)
                                                ? " The copy has only what that and the former policy share, so set the right one after a promotion."
                                                : "")),
                        Stream.of("The primary has deleted its " + first + " offsets, by its retention or a purge.")
                                .filter(_ -> purgedOffsets.getOrDefault(topic, 0L) > 0))
                .collect(Collectors.joining(" "));
    }

    /** Returns the lowest delete.retention.ms of a compacted copy. */
    long shortestTombstoneMs() {
        ClusterImage image = clusters.metadata.image();
        return Clusters.marked(image, CopyMark::isCopy).stream()
                .filter(topic -> isCompacted(image, topic))
                .mapToLong(topic ->
                        config.topicValues(image, topic.name()).longValue(TopicConfig.DELETE_RETENTION_MS_CONFIG))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the copies whose topics the primary has. */
    static List<TopicImage> following(ClusterImage image, Primary primary) {
        return image.topics().values().stream()
                .filter(topic -> isCopyOf(image, topic.name(), primary.topics().get(topic.name())))
                .toList();
    }

    private static boolean isCopyOf(ClusterImage image, String name, @Nullable Source source) {
        CopyMark mark = StandbyMarks.of(image, name);
        return source != null && mark.isCopy() && mark.sourceId().equals(source.id());
    }

    /** Whether the primary has a topic or a partition that {@link #update} has not seen. */
    boolean lacksPartitions(ClusterImage image, Primary primary) {
        return primary.topics().entrySet().stream()
                .filter(each -> selection.includes(each.getKey()) && !isStopped(each.getKey()))
                .anyMatch(each -> !isCopyOf(image, each.getKey(), each.getValue())
                        || image.topic(each.getKey()).orElseThrow().partitions().size()
                                < each.getValue().partitions());
    }

    private boolean isStopped(String name) {
        return Optional.ofNullable(exceptions.get(name))
                .filter(topic -> topic.state().equals(StandbyStatus.STOPPED))
                .isPresent();
    }

    /** @param primary with its details */
    void update(StandbyLink link, Primary primary, long nowMs) {
        Map<String, StandbyStatus.Topic> found = new HashMap<>();
        deleteWhenDue(link, primary, found, nowMs);
        ClusterImage before = clusters.latest();
        BrokerDefaults defaults = BrokerDefaults.read(clusters.primary().admin());
        List<TopicDefinition> wanted = new SnapshotReader(clusters.primary(), clusters.warnings)
                        .topics(primary.topics().keySet().stream()
                                .filter(name -> (selection.includes(name)
                                                || StandbyMarks.of(before, name).isReadOnly())
                                        && !found.containsKey(name))
                                .toList())
                        .stream()
                        .map(defaults::withSafestInherited)
                        .toList();
        List<TopicDefinition> absent = wanted.stream()
                .filter(topic -> before.topic(topic.name()).isEmpty())
                .map(PinnedDefaults::pinned)
                .toList();
        if (!absent.isEmpty()) {
            absent.forEach(topic -> losses.forget(topic.name()));
            updates = null;
            copyEach(clusters.newCopy(clusters.primary()), absent, found);
        }
        List<String> names = wanted.stream().map(TopicDefinition::name).toList();
        for (int step = 0; step < 2; step++) { // the first one holds a topic, the second makes it a copy
            mark(link, primary, names, found);
        }
        ClusterImage image = clusters.latest();
        List<TopicDefinition> copies = wanted.stream()
                .filter(topic -> isCopyOf(image, topic.name(), primary.topics().get(topic.name())))
                .toList();
        clusters.change(PinnedDefaults.marks(image, copies));
        if (updates == null) {
            updates = clusters.newCopy(clusters.primary());
        }
        copyEach(
                updates,
                copies.stream()
                        .map(topic -> withPresentRetention(image, PinnedDefaults.pinned(topic), nowMs))
                        .toList(),
                found);
        copies.forEach(topic -> stopIfOnlyTheCopyIsTiered(image, topic, found));
        exceptions = found;
        copyStarts(updates, following(image, primary), nowMs);
    }

    /** A copy stays tiered, because its bucket can have records that the primary has on its disks. A tiered topic cannot be compacted. */
    private void stopIfOnlyTheCopyIsTiered(
            ClusterImage image, TopicDefinition topic, Map<String, StandbyStatus.Topic> found) {
        String policy = PinnedDefaults.pinned(topic).own().getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "");
        if (policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                && !TopicTiering.isTrue(topic.own(), TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)
                && config.topicValues(image, topic.name()).bool(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
            stop(
                    found,
                    topic.name(),
                    "The primary compacts it, which this tiered copy cannot. To copy the topic again, delete it here.");
        }
    }

    private TopicDefinition withPresentRetention(ClusterImage image, TopicDefinition topic, long nowMs) {
        ConfigValues values = config.topicValues(image, topic.name());
        return losses.withPresentRetention(
                topic,
                key -> key.equals(TopicConfig.CLEANUP_POLICY_CONFIG)
                        ? String.join(",", values.list(key))
                        : Long.toString(values.longValue(key)),
                nowMs);
    }

    /** Divides the topics after a failure, so that only its cause is stopped. */
    private static void copyEach(
            ClusterCopy copy, List<TopicDefinition> topics, Map<String, StandbyStatus.Topic> found) {
        if (topics.isEmpty()) {
            return;
        }
        try {
            copy.copyTopics(new ClusterSnapshot(topics, List.of(), List.of(), ClusterPolicies.NONE), _ -> {});
        } catch (RetriableException | InterruptException e) {
            throw e;
        } catch (KafkaException | MigrationException e) {
            if (topics.size() == 1) {
                stop(found, topics.getFirst().name(), String.valueOf(e.getMessage()));
            } else {
                copyEach(copy, topics.subList(0, topics.size() / 2), found);
                copyEach(copy, topics.subList(topics.size() / 2, topics.size()), found);
            }
        }
    }

    private static void stop(Map<String, StandbyStatus.Topic> found, String name, String reason) {
        found.put(name, StandbyStatus.Topic.stopped(name, reason));
    }

    private void mark(StandbyLink link, Primary primary, List<String> names, Map<String, StandbyStatus.Topic> found) {
        ClusterImage image = clusters.latest();
        List<TopicImage> candidates = names.stream()
                .filter(name -> !found.containsKey(name)
                        && !StandbyMarks.of(image, name).isCopy())
                .flatMap(name -> image.topic(name).stream())
                .toList();
        Map<TopicPartition, Long> ends = Clusters.ends(clusters.own(), Clusters.partitions(candidates));
        Map<String, MetadataCommand.MarkChange> changes = new HashMap<>();
        Map<TopicPartition, Long> truncated = new HashMap<>();
        for (TopicImage topic : candidates) {
            List<Long> own = Clusters.partitions(List.of(topic)).stream()
                    .flatMap(each -> Stream.ofNullable(ends.get(each)))
                    .toList();
            if (own.size() < topic.partitions().size()) {
                continue;
            }
            CopyMark mark = StandbyMarks.of(image, topic.name());
            var local = new TopicStep.Local(
                    topic.id().toString(),
                    mark,
                    DescribePrimaryOperation.leaderEpoch(topic),
                    isCompacted(image, topic),
                    own);
            Source source = Objects.requireNonNull(primary.topics().get(topic.name()));
            switch (TopicStep.of(local, source, link.rewinds())) {
                case TopicStep.Mark(CopyMark next) -> {
                    changes.put(topic.name(), new MetadataCommand.MarkChange(topic.id(), mark, next));
                    IntStream.range(0, next.isCopy() ? own.size() : 0)
                            .filter(index -> own.get(index) > source.sharedEnd(local.id(), index))
                            .forEach(index -> truncated.put(
                                    new TopicPartition(topic.name(), index), source.sharedEnd(local.id(), index)));
                }
                case TopicStep.Conflict(String reason) -> stop(found, topic.name(), reason);
            }
        }
        GroupRewind.run(clusters, truncated);
        submitEach(link, changes, found);
    }

    private boolean isCompacted(ClusterImage image, TopicImage topic) {
        return config.topicValues(image, topic.name())
                .list(TopicConfig.CLEANUP_POLICY_CONFIG)
                .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    private void submitEach(
            StandbyLink link, Map<String, MetadataCommand.MarkChange> changes, Map<String, StandbyStatus.Topic> found) {
        try {
            if (!changes.isEmpty()) {
                clusters.submit(new MetadataCommand.ChangeStandby(
                        Optional.of(link), Optional.of(link), List.copyOf(changes.values())));
            }
        } catch (PolicyViolationException e) {
            if (changes.size() == 1) {
                stop(
                        found,
                        changes.keySet().iterator().next(),
                        e.getMessage() + ". To copy the topic again, delete it here.");
            } else {
                changes.forEach((name, change) -> submitEach(link, Map.of(name, change), found));
            }
        }
    }

    /** A copy whose name the primary has given to a new topic is kept for the same time. That topic is not copied meanwhile. */
    private void deleteWhenDue(StandbyLink link, Primary primary, Map<String, StandbyStatus.Topic> found, long nowMs) {
        ClusterImage image = clusters.latest();
        List<TopicImage> missing = Clusters.marked(image, CopyMark::isCopy).stream()
                .filter(topic -> !isCopyOf(image, topic.name(), primary.topics().get(topic.name())))
                .toList();
        Map<String, Long> keptMs = losses.keptMs(
                missing.stream().map(topic -> topic.id().toString()).collect(Collectors.toSet()), nowMs);
        for (TopicImage topic : missing) {
            long leftMs = keptMs.getOrDefault(topic.id().toString(), 0L);
            String kept = "This copy is kept for another " + Amounts.duration(leftMs);
            if (leftMs == 0) {
                LOG.info(
                        "Deleting the topic {}, because the primary has not had it for {}",
                        topic.name(),
                        Amounts.duration(link.keepMs()));
                AdminResponses.await(clusters.own()
                        .admin()
                        .deleteTopics(TopicCollection.ofTopicIds(List.of(topic.id())))
                        .all());
            } else if (primary.topics().containsKey(topic.name())) {
                stop(
                        found,
                        topic.name(),
                        "The primary has deleted it, and has a new topic of this name. " + kept
                                + ". To copy the new one now, delete it here.");
            } else {
                found.put(
                        topic.name(),
                        new StandbyStatus.Topic(
                                topic.name(),
                                StandbyStatus.DELETED,
                                0,
                                0,
                                "The primary has deleted it. " + kept + '.',
                                "The primary has deleted it."));
            }
        }
    }

    private void copyStarts(ClusterCopy copy, List<TopicImage> topics, long nowMs) {
        List<TopicPartition> partitions = Clusters.partitions(
                topics.stream().filter(topic -> !isStopped(topic.name())).toList());
        Map<TopicPartition, Long> starts = new HashMap<>(clusters.primary()
                .offsets(Clusters.ends(clusters.primary(), partitions).keySet(), OffsetSpec.earliest()));
        starts.values().removeIf(start -> start == 0);
        List<PartitionRange> due = losses.dueStarts(
                () -> starts.entrySet().stream()
                        .map(start -> new PartitionRange(start.getKey(), start.getValue(), start.getValue(), false))
                        .toList(),
                nowMs);
        Map<TopicPartition, Long> ends = Clusters.ends(clusters.own(), starts.keySet());
        copy.copyStartOffsets(due.stream()
                .filter(range -> range.start() <= ends.getOrDefault(range.partition(), -1L))
                .toList());
        purgedOffsets = clusters.own().offsets(ends.keySet(), OffsetSpec.earliest()).entrySet().stream()
                .collect(Collectors.groupingBy(
                        own -> own.getKey().topic(),
                        Collectors.summingLong(
                                own -> Math.max(0, starts.getOrDefault(own.getKey(), 0L) - own.getValue()))));
    }
}
