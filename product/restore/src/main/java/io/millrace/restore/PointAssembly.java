package io.millrace.restore;

import io.millrace.coordinator.ShardRuntime;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedMetadata;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.SavedSchemas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Makes a restore point of the reports of the leaders. Where one is missing, the previous point fills in, with an omission. Pure.
 *
 * @param image from directly after the cut
 * @param origin from before the cut, since a restore that ends later is not wholly in the point
 */
record PointAssembly(
        ClusterImage image, Optional<RestoreOrigin> origin, Optional<RestorePoint> previous, PointReport reports) {
    /** @param problem why the schemas are those of an earlier point */
    record Schemas(SavedSchemas saved, Optional<String> problem) {}

    /** @param rebased the partitions of the previous point, with the pointers from before the cut */
    RestorePoint point(
            long number,
            long timeMs,
            SavedMetadata metadata,
            Map<TopicIdPartition, SavedPartition> rebased,
            Schemas schemas) {
        List<SavedPartition> partitions = partitions(rebased);
        List<String> omissions = new ArrayList<>();
        unfinishedRestore()
                .ifPresent(
                        restore -> omissions.add("Topics, records and groups may be missing, because of " + restore));
        omission(PointCoverage::isTransactionShard, "A transaction may be in only some of its partitions")
                .ifPresent(omissions::add);
        omission(PointCoverage::isGroupShard, "The offsets of some groups may be older, or missing")
                .ifPresent(omissions::add);
        schemas.problem()
                .ifPresent(problem -> omissions.add("The latest schemas may be missing, because of " + problem));
        boolean complete = omissions.isEmpty()
                && partitions.stream()
                        .allMatch(partition -> partition.omission().isEmpty());
        PointSummary summary = new PointSummary(
                image.clusterId(),
                number,
                timeMs,
                image.nextProducerId(),
                origin,
                metadata.topics().size(),
                complete,
                omissions);
        return new RestorePoint(summary, metadata, partitions, groups(partitions), schemas.saved());
    }

    /** Describes the restore into this cluster that was running during the cut. */
    Optional<String> unfinishedRestore() {
        return origin.filter(RestoreOrigin::running)
                .or(() -> image.remote().restorePoints().origin().filter(RestoreOrigin::running))
                .map(restore -> "an unfinished restore from cluster " + restore.clusterId());
    }

    private List<SavedPartition> partitions(Map<TopicIdPartition, SavedPartition> rebased) {
        Map<TopicIdPartition, SavedPartition> reported =
                reports.partitions().stream().collect(Collectors.toMap(SavedPartition::id, each -> each));
        List<SavedPartition> partitions = new ArrayList<>();
        for (TopicIdPartition id : PointCoverage.partitions(image).keySet()) {
            SavedPartition saved = reported.get(id);
            String problem = reports.problems().get(id);
            if (saved != null) {
                partitions.add(
                        problem == null
                                ? saved
                                : saved.withOmission("may lack a part of a transaction, because " + problem));
            } else if (!PointCoverage.isShard(id)) {
                SavedPartition older =
                        rebased.getOrDefault(id, SavedPartition.empty(id)).withoutGaps();
                partitions.add(older.withOmission(
                        "may lack records from offset " + older.endOffset() + " on, because " + problem));
            }
        }
        return partitions;
    }

    private Optional<String> omission(Predicate<TopicIdPartition> shards, String effect) {
        Map<TopicIdPartition, String> problems = new HashMap<>(reports.problems());
        problems.keySet().removeIf(shards.negate());
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(effect + ", because of " + PointSteps.describe(problems));
    }

    private List<SavedGroup> groups(List<SavedPartition> partitions) {
        Map<String, SavedGroup> groups = new HashMap<>();
        image.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                .ifPresent(shards -> previous.stream()
                        .flatMap(point -> point.groups().stream())
                        .filter(group -> reports.problems()
                                .containsKey(PointCoverage.id(
                                        shards,
                                        ShardRuntime.shardOf(
                                                group.id(), shards.partitions().size()))))
                        .forEach(group -> groups.put(group.id(), group)));
        reports.groups().forEach(group -> groups.put(group.id(), group));
        Map<TopicIdPartition, Long> ends =
                partitions.stream().collect(Collectors.toMap(SavedPartition::id, SavedPartition::endOffset));
        return groups.values().stream()
                .map(group -> group.within(ends))
                .filter(group -> !group.offsets().isEmpty())
                .toList();
    }
}
