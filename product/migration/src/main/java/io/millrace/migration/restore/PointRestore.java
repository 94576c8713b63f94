package io.millrace.migration.restore;

import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.migration.MigrationException;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.ExpiredRecords;
import io.millrace.migration.cluster.StoppedTopics;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.migration.schemas.SchemaImport;
import io.millrace.protocol.ConnectTopics;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.store.ObjectStore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/** Brings a restore point into an empty cluster. Each step continues what an interrupted run has left. Used by one thread, once. */
public final class PointRestore {
    /**
     * The target reserves all producer ids up to a multiple of this. That covers later points of the same cluster, and producers that
     * kept their ids from an earlier cluster.
     */
    private static final long PRODUCER_ID_RANGE = 1L << 32;

    private final ClusterLogs logs;
    private final RestoreTarget target;
    private final PointOptions options;
    private final TransferListener listener;
    private final PartitionWorkers workers;
    private final TransferWarnings warnings;

    public PointRestore(ClusterLogs logs, PointOptions options, TransferListener listener) {
        this.logs = logs;
        this.target = new RestoreTarget(logs);
        this.options = options;
        this.listener = listener;
        this.workers = new PartitionWorkers(listener);
        this.warnings = new TransferWarnings(listener);
    }

    static Instant time(long timeMs) {
        return Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS);
    }

    /** @param duration formats milliseconds */
    public TransferReport run(CopySettings settings, LongFunction<String> duration) {
        options.topicConfig().forEach(TopicConfigs.catalogue()::parse);
        try (ObjectStore store = target.store(options.store()).open()) {
            Optional<RestoreOrigin> earlier = target.origin();
            PointSource source = new PointSearch(store, options, settings.copiesSchemas(), workers, warnings)
                    .find(target.clusterId(), earlier);
            PointSummary point = source.point().summary();
            long ageMs = Math.max(0, System.currentTimeMillis() - point.timeMs());
            String description = "point " + point.number() + " of cluster " + point.clusterId() + ", taken at "
                    + time(point.timeMs()) + ", " + duration.apply(ageMs) + " ago";
            listener.progress("Restoring " + description);
            ClusterSnapshot saved = source.snapshot(options.selection());
            ExpiredRecords.Search search = source::expiry;
            new ExpiredRecords(options.allowExpired(), warnings)
                    .check(
                            saved,
                            point.timeMs(),
                            options.topicConfig(),
                            search.sparingJobs(saved, source.policies().configs()));
            TransferReport report = restore(
                    options.inPlace()
                            ? source
                            : new CopiedSegments(source, workers).asChunks(saved.partitions(), settings.verifiesAll()),
                    settings,
                    earlier.filter(origin -> origin.clusterId().equals(point.clusterId())));
            report.add("The source was " + description + '.');
            report.put("url", store.url());
            report.put("cluster", point.clusterId().toString());
            report.put("point", point.number());
            report.put("pointTimeMs", point.timeMs());
            report.put("pointAgeMs", ageMs);
            return report;
        }
    }

    private TransferReport restore(PointSource source, CopySettings settings, Optional<RestoreOrigin> earlier) {
        PointSummary point = source.point().summary();
        ClusterSnapshot chosen = source.snapshot(options.selection()).withTopicConfig(options.topicConfig());
        var copy = new ClusterCopy(
                source, point.clusterId().toString(), logs, settings, workers, StoppedTopics.never(), warnings);
        copy.restoreConnectorsStopped(chosen);
        ClusterSnapshot snapshot = copy.running(chosen);
        boolean wasComplete = earlier.filter(RestoreOrigin::complete).isPresent();
        RestoreOrigin begun = origin(point, wasComplete, !wasComplete);
        target.recordOrigin(begun, true);
        SchemaImport schemas = SchemaImport.forRestore(logs, options.selection(), warnings);
        List<SchemaImport.SavedPage> schemaPages = settings.copiesSchemas() ? source.schemaPages() : List.of();
        schemas.check(schemaPages);
        List<String> lacking = warnOfMissingParts(source, chosen);
        List<String> losses = warnOfLostSegments(source, snapshot, settings.verifiesAll());

        Map<TopicPartition, Long> ends = new HashMap<>();
        copy.copyTopics(chosen, existing -> {
            List<TopicPartition> logsToCopy = existing.stream()
                    .filter(each -> !ConnectTopics.hasConfigs(each.topic()))
                    .toList();
            ends.putAll(restoredEnds(source, snapshot, logsToCopy, earlier.isPresent()));
            copy.resume(snapshot, ends);
            target.recordOrigin(
                    begun, false); // before the first change, so that no point of the target misses the restore
        });
        if (chosen.topics().isEmpty()) {
            target.recordOrigin(begun, false);
        }
        copy.copyQueues(snapshot, source.policies().configs());
        schemas.restore(schemaPages);
        Map<TopicPartition, RemoteLog> pointers = new HashMap<>();
        snapshot.ranges().stream()
                .filter(tail -> ends.getOrDefault(tail.partition(), 0L) <= tail.start())
                .forEach(tail -> source.partition(tail.partition())
                        .remote()
                        .ifPresent(log -> pointers.put(tail.partition(), log)));
        target.inherit(pointers);
        copy.resume(
                snapshot,
                pointers.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().endOffset())));
        copy.copyRecords(snapshot);
        int aborted = target.abortOpenTransactions(snapshot.partitions(), begun.producerIds());
        long verified = copy.verify(snapshot);
        copy.copyStartOffsets(beyondPointers(source, snapshot));
        copy.copyGroupsAndPolicies(snapshot);
        copy.copyConnectors(chosen);
        recordEnd(point, wasComplete || options.selection().isWholeCluster());

        var report = new TransferReport("Restored", copy.copied(), chosen, warnings, options.allowIncomplete());
        addRemoteBytes(report, source, snapshot);
        report.put("abortMarkers", aborted);
        report.put("topicsWithoutRecords", lacking);
        schemas.addTo(report);
        addVerification(report, verified, settings.verifiesAll(), losses.isEmpty());
        return report;
    }

    private List<String> warnOfLostSegments(PointSource source, ClusterSnapshot snapshot, boolean downloads) {
        List<String> losses =
                new InheritedSegments(source, workers).losses(snapshot.partitions(), downloads || !options.inPlace());
        losses.forEach(warnings::addOmission);
        if (!losses.isEmpty() && !options.inPlace()) {
            warnings.addOmission(
                    "The remote segments of these partitions are not copied. The target reads them in the folder of"
                            + " the original cluster, which deletes them if it still runs.");
        }
        return losses;
    }

    private static void addRemoteBytes(TransferReport report, PointSource source, ClusterSnapshot snapshot) {
        long remoteBytes = snapshot.partitions().stream()
                .flatMap(each -> source.partition(each).remote().stream())
                .mapToLong(RemoteLog::sizeInBytes)
                .sum();
        if (remoteBytes > 0) {
            report.add(String.format(
                    Locale.ROOT,
                    "Another %,d bytes of older records stay in the object store, where the brokers read them.",
                    remoteBytes));
        }
        report.put("remoteBytes", remoteBytes);
    }

    private static void addVerification(TransferReport report, long records, boolean all, boolean hasSegments) {
        if (hasSegments) {
            report.addVerification(records, all);
            report.add(all ? "All remote segments match their checksums." : "All remote segments exist.");
        } else {
            report.add("Not verified: remote segments are missing or damaged.");
            report.put("verifiedRecords", records);
        }
    }

    private static RestoreOrigin origin(PointSummary point, boolean complete, boolean running) {
        long producerIds = (point.nextProducerId() / PRODUCER_ID_RANGE + 1) * PRODUCER_ID_RANGE;
        return new RestoreOrigin(
                point.clusterId(), point.number(), System.currentTimeMillis(), producerIds, complete, running);
    }

    /** The restored ACLs may have taken the permission from the user. */
    private void recordEnd(PointSummary point, boolean complete) {
        try {
            target.recordOrigin(origin(point, complete, false), false);
        } catch (AuthorizationException e) {
            warnings.add(
                    "Cannot record the end of the restore, so the restore points of the target count as incomplete."
                            + " Run the command again as a super user, before clients use the target. "
                            + e.getMessage());
        }
    }

    /** Returns the topics whose records the point lacks. */
    private List<String> warnOfMissingParts(PointSource source, ClusterSnapshot snapshot) {
        source.omissions(snapshot).forEach(warnings::addOmission);
        Set<String> lacking = new TreeSet<>(snapshot.topicNames());
        snapshot.partitions().forEach(partition -> lacking.remove(partition.topic()));
        lacking.removeIf(ConnectTopics::hasStatuses); // workers write them again
        List<String> optedOut = snapshot.topics().stream()
                .filter(topic ->
                        lacking.contains(topic.name()) && topic.own().containsKey(TopicConfigs.RESTORE_POINT_ENABLE))
                .map(TopicDefinition::name)
                .toList();
        if (!optedOut.isEmpty()) {
            warnings.add(
                    "These topics are restored without records and offsets of groups, because they have restore.point.enable=false: "
                            + String.join(", ", optedOut) + '.');
        }
        List<String> others =
                lacking.stream().filter(topic -> !optedOut.contains(topic)).toList();
        others.stream()
                .filter(ConnectTopics::hasConfigs)
                .forEach(topic ->
                        warnings.addOmission("The restore point lacks the connectors and submitted queries in " + topic
                                + ", because they can have passwords. Create them again under the same names."));
        List<String> unsaved = others.stream()
                .filter(topic -> !ConnectTopics.hasConfigs(topic))
                .toList();
        if (!unsaved.isEmpty()) {
            warnings.addOmission(
                    "The restore point lacks the records of these topics, because Millrace 1.2 and earlier saved only tiered topics by default: "
                            + String.join(", ", unsaved) + '.');
        }
        List<String> secretKeys = source.point().metadata().secretKeys();
        if (!secretKeys.isEmpty() && options.selection().isWholeCluster()) {
            warnings.add("Restore points have no secrets. Set these keys with 'millrace config set KEY=VALUE': "
                    + String.join(", ", secretKeys) + '.');
        }
        return List.copyOf(lacking);
    }

    /**
     * Returns how far an earlier run has restored the partitions that are not empty.
     *
     * @throws MigrationException if one has other records, which the restored start offset or configuration could delete
     */
    private Map<TopicPartition, Long> restoredEnds(
            PointSource source, ClusterSnapshot snapshot, List<TopicPartition> existing, boolean continues) {
        Map<TopicPartition, Long> ends = logs.offsets(existing, OffsetSpec.latest());
        ends.values().removeIf(end -> end == 0);
        if (!continues && !ends.isEmpty()) {
            throw hasOtherRecords(ends.keySet().iterator().next());
        }
        for (PartitionRange tail : snapshot.ranges()) {
            Long end = ends.get(tail.partition());
            if (end == null) {
                continue;
            }
            // Without a pointer, an earlier run has filled the offsets before the tail with empty batches.
            boolean isBeforeTail = end < tail.start()
                    || (end == tail.start()
                            && source.partition(tail.partition()).remote().isEmpty());
            if (isBeforeTail && target.endsWithRecords(tail.partition(), end)) {
                throw hasOtherRecords(tail.partition());
            }
            if (end > tail.end() && target.hasOnlyMarkers(tail.until(end).from(tail.end()))) {
                ends.put(tail.partition(), tail.end());
            }
        }
        return ends;
    }

    private static MigrationException hasOtherRecords(TopicPartition partition) {
        return new MigrationException(partition + " already has records in the target. Nothing was changed. Delete the"
                + " topic there, or leave it out with --exclude " + partition.topic() + '.');
    }

    /** Returns the whole logs whose start offset does not follow from their pointer. */
    private static List<PartitionRange> beyondPointers(PointSource source, ClusterSnapshot snapshot) {
        List<PartitionRange> ranges = new ArrayList<>();
        for (PartitionRange tail : snapshot.ranges()) {
            SavedPartition saved = source.partition(tail.partition());
            if (saved.startOffset() > saved.remote().map(RemoteLog::startOffset).orElse(0L)) {
                ranges.add(new PartitionRange(tail.partition(), saved.startOffset(), tail.end(), tail.compacted()));
            }
        }
        return ranges;
    }
}
