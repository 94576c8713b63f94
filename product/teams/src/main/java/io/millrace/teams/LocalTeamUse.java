package io.millrace.teams;

import com.google.common.base.Suppliers;
import io.millrace.api.teams.TeamsReport;
import io.millrace.broker.memory.BrokerMemory;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures this broker's part of what teams use. It counts the records of the partitions that it leads. Methods may block.
 *
 * @param replicaSizes provides the size of each local replica
 * @param subjects provides the estimated heap of each subject, if this broker leads the registry
 */
public record LocalTeamUse(
        Replicas replicas,
        Supplier<ToLongFunction<Partition>> replicaSizes,
        TeamCounter counter,
        BrokerMemory memory,
        Supplier<Map<String, Long>> subjects) {
    private static final long RECENT_MS = TimeUnit.HOURS.toMillis(1);

    /** @param brief see {@link TeamsReport.Request} */
    TeamsReport measure(ClusterImage image, List<TeamLimits> teams, boolean brief) {
        boolean needsSubjects = !brief && (!teams.isEmpty() || isNearlyFull(memory.budget(StateKind.SCHEMAS)));
        Map<String, Long> subjectSizes = needsSubjects ? subjects.get() : Map.of();
        Map<String, Long> bytes = brief ? bytesForLimits(image, teams) : bytes(image, teams);
        List<TeamsReport.Use> uses = teams.stream()
                .map(team -> use(team, brief, bytes.getOrDefault(team.prefix(), 0L), subjectSizes))
                .toList();
        return new TeamsReport(List.of(), uses, brief ? List.of() : holders(image, subjectSizes), List.of());
    }

    private TeamsReport.Use use(TeamLimits team, boolean brief, long bytes, Map<String, Long> subjectSizes) {
        Map<String, Long> use = new HashMap<>();
        Map<String, Long> claims = new HashMap<>();
        List<String> refusals = new ArrayList<>();
        if (!brief || team.has(TeamLimits.STORED_BYTES)) {
            use.put(TeamLimits.STORED_BYTES, bytes);
        }
        LongSummaryStatistics own = subjectSizes.entrySet().stream()
                .filter(subject -> team.covers(subject.getKey()))
                .mapToLong(Map.Entry::getValue)
                .summaryStatistics();
        use.put(TeamLimits.SUBJECTS, own.getCount());
        use.put(
                TeamLimits.MEMORY_PERCENT,
                100 * own.getSum() / memory.budget(StateKind.SCHEMAS).limitBytes());
        for (TeamShares coordinator : counter.coordinators()) {
            if (coordinator.countsNames()) {
                TeamShares.Count count = coordinator.count(team);
                use.put(coordinator.key(), count.names());
                claims.put(coordinator.key(), count.claimed());
            }
            use.merge(TeamLimits.MEMORY_PERCENT, coordinator.memoryPercent(team), Math::max);
            coordinator
                    .lastRefusal(team)
                    .filter(refusal -> !brief && refusal.agoMs() < RECENT_MS)
                    .ifPresent(refusal -> refusals.add(refusal.message()));
        }
        return new TeamsReport.Use(replicas.brokerId(), team.prefix(), use, claims, refusals);
    }

    private Map<String, Long> bytes(ClusterImage image, List<TeamLimits> teams) {
        ToLongFunction<Partition> fileSizes = replicaSizes.get();
        return teams.stream()
                .collect(Collectors.toMap(
                        TeamLimits::prefix,
                        team -> partitions(image, team::covers)
                                .filter(this::leads)
                                .mapToLong(partition -> Optional.ofNullable(partition.logIfOpen())
                                        .map(PartitionLog::retainedBytes)
                                        .orElseGet(() -> fileSizes.applyAsLong(partition)))
                                .sum()));
    }

    private Map<String, Long> bytesForLimits(ClusterImage image, List<TeamLimits> teams) {
        Supplier<ToLongFunction<Partition>> fileSizes = Suppliers.memoize(replicaSizes::get);
        return counter.storedBytes()
                .count(
                        teams.stream()
                                .filter(team -> team.has(TeamLimits.STORED_BYTES))
                                .toList(),
                        () -> image.replicas().topicsOn(replicas.brokerId()),
                        topic -> {
                            LongSummaryStatistics sizes = partitions(topic)
                                    .mapToLong(partition -> leads(partition) ? bytesForLimit(partition, fileSizes) : 0)
                                    .summaryStatistics();
                            return new StoredBytes.Size(sizes.getSum(), sizes.getCount());
                        },
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** Only an open log knows which of its records were purged, so the files of another must not refuse records. */
    private long bytesForLimit(Partition partition, Supplier<ToLongFunction<Partition>> fileSizes) {
        PartitionLog log = partition.logIfOpen();
        if (log != null) {
            if (partition.settings().compacted()
                    && counter.isFull(partition.id().topic())) {
                // Compaction is usually due only after further records, which a full team cannot write.
                var _ = log.requestCompaction();
            }
            return log.retainedBytes();
        }
        if (fileSizes.get().applyAsLong(partition) > 0) {
            var _ = partition.anyLog();
            counter.storedBytes().changed(partition.id().topic());
        }
        return 0;
    }

    private boolean leads(Partition partition) {
        return partition.leader() == replicas.brokerId();
    }

    /** Returns this broker's replicas of some topics. */
    private Stream<Partition> partitions(ClusterImage image, Predicate<String> topics) {
        return image.replicas().topicsOn(replicas.brokerId()).stream()
                .filter(topics)
                .flatMap(this::partitions);
    }

    private Stream<Partition> partitions(String name) {
        return Stream.ofNullable(replicas.topic(name))
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .boxed()
                        .flatMap(index -> Stream.ofNullable(topic.partition(index))));
    }

    private List<TeamsReport.Holder> holders(ClusterImage image, Map<String, Long> subjectSizes) {
        Map<StateKind, Supplier<Map<String, Long>>> weights = new EnumMap<>(StateKind.class);
        weights.put(
                StateKind.METADATA,
                () -> image.topics().values().stream().collect(Collectors.toMap(TopicImage::name, topic ->
                        (long) topic.partitions().size())));
        weights.put(StateKind.SEGMENTS, () -> segmentsByTopic(image));
        weights.put(StateKind.SCHEMAS, () -> subjectSizes);
        counter.coordinators()
                .forEach(coordinator -> weights.put(coordinator.budget().kind(), coordinator::sizes));
        return weights.entrySet().stream()
                .filter(kind -> isNearlyFull(memory.budget(kind.getKey())))
                .flatMap(kind -> CommonPrefix.of(kind.getValue().get()).stream()
                        .map(common -> new TeamsReport.Holder(
                                replicas.brokerId(),
                                kind.getKey().label(),
                                common.prefix(),
                                common.names(),
                                common.percent())))
                .toList();
    }

    private Map<String, Long> segmentsByTopic(ClusterImage image) {
        Map<String, Long> segments = new HashMap<>();
        partitions(image, _ -> true).forEach(partition -> {
            PartitionLog log = partition.logIfOpen();
            if (log != null) {
                segments.merge(
                        partition.id().topic(),
                        (long) log.segmentsFrom(log.localStartOffset()).size(),
                        Long::sum);
            }
        });
        return segments;
    }

    private static boolean isNearlyFull(StateBudget budget) {
        return budget.usedBytes() >= budget.limitBytes() / 100 * StateBudget.NEARLY_FULL_PERCENT;
    }
}
