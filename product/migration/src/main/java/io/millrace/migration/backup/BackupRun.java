package io.millrace.migration.backup;

import static io.millrace.client.AdminResponses.await;

import io.millrace.api.connector.ConnectorList;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.RequestRetries;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.migration.MigrationException;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterIdentity;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.HiddenResources;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.SnapshotReader;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.BatchCounts;
import io.millrace.migration.records.BatchProgress;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.migration.schemas.ClusterSchemas;
import io.millrace.protocol.ConnectTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** Saves a running cluster in a file. Any thread may stop it. */
public final class BackupRun {
    private static final int COMPACTED_ROUNDS_MAX = 5;
    private static final Duration PAUSE_WAIT = Duration.ofSeconds(15);

    private final Path file;
    private final PartitionWorkers workers;
    private final TransferWarnings warnings;

    /** @param path a new file, or a directory, in which the file is named by the time */
    public BackupRun(String path, TransferListener listener) {
        file = BackupPaths.toWrite(path);
        workers = new PartitionWorkers(listener);
        warnings = new TransferWarnings(listener);
    }

    /** Makes {@link #save} end with a {@link java.util.concurrent.CancellationException}, and without a file. */
    public void stop() {
        workers.stop();
    }

    /** @param withPasswords whether to save the passwords in the configurations of connectors */
    public TransferReport save(
            ClusterLogs source,
            CommitCut cut,
            TopicSelection selection,
            boolean withSchemas,
            boolean withPasswords,
            boolean allowIncomplete) {
        try (var writer = new BackupWriter(file)) {
            await(source.admin().describeCluster().nodes()); // reports a wrong security protocol without retries
            ClusterIdentity before = RequestRetries.call(() -> ClusterIdentity.read(source.admin()));
            Supplier<ClusterSnapshot> snapshots = snapshots(source, cut, selection);
            ClusterSnapshot first = snapshots.get();
            BatchSource byIds = source.byTopicIds(first.topicIds());
            var hiding = new WithoutPasswords(byIds, withPasswords ? List.of() : reportedConnectors(source, first));
            BatchSource logs = withPasswords ? byIds : hiding;
            var saved = new BatchCounts();
            ClusterSnapshot snapshot = saveCompacted(
                    first,
                    snapshots,
                    (range, progress) -> writer.save(logs, range, saved.andThen(progress)),
                    workers,
                    warnings);
            // After the offsets are fixed, so that no saved record lacks its schema.
            Optional<RegistryExport<BackupCatalogueV2.SchemaPage>> schemas =
                    withSchemas ? new ClusterSchemas(source).export(writer::saveSchemas, warnings) : Optional.empty();
            before.replacementIn(RequestRetries.call(() -> ClusterIdentity.read(source.admin())))
                    .ifPresent(change -> {
                        throw new MigrationException(
                                "The cluster " + change + ". No backup was written. Check --bootstrap.");
                    });
            workers.run("Saving", snapshot.ranges(), (range, progress) -> {
                writer.save(logs, range, saved.andThen(progress));
                writer.end(logs, range);
            });
            writer.finish(snapshot, schemas.map(RegistryExport::pages).orElse(List.of()));
            hiding.reportUnknownSettings(warnings);
            var report = new TransferReport("Saved", saved, snapshot, warnings, allowIncomplete);
            schemas.ifPresent(
                    export -> report.add(String.format(Locale.ROOT, "Schema versions: %,d.", export.versions())));
            report.put("schemaVersions", schemas.map(RegistryExport::versions).orElse(0));
            if (snapshot.topicNames().stream().anyMatch(ConnectTopics::hasConfigs)) {
                report.add(
                        withPasswords
                                ? "It has the configurations of connectors, with all passwords that are written in them."
                                : "It has the configurations of connectors, without the passwords that are written in them. --with-passwords saves those too.");
            }
            report.add("The backup is in " + file);
            report.put("file", file.toString());
            return report;
        } catch (IOException | UncheckedIOException e) {
            throw BackupPaths.failure("write", file, e);
        }
    }

    private static List<ConnectorList.Row> reportedConnectors(ClusterLogs source, ClusterSnapshot snapshot) {
        return snapshot.topicNames().stream().anyMatch(ConnectTopics::hasConfigs)
                ? RequestRetries.call(() -> ConnectorList.find(ClusterAdmin.operations(source.admin())))
                : List.of();
    }

    /**
     * Saves the compacted partitions, and returns the snapshot that the backup ends with. Compaction can replace a record that is not saved yet
     * with one behind the snapshot, and the backup would lack that key. So these partitions are read on to later snapshots, until none can have
     * lost a record in this way.
     */
    static ClusterSnapshot saveCompacted(
            ClusterSnapshot first,
            Supplier<ClusterSnapshot> later,
            BiPredicate<PartitionRange, BatchProgress> save,
            PartitionWorkers workers,
            TransferWarnings warnings) {
        ClusterSnapshot snapshot = first;
        for (int round = 1; ; round++) {
            Set<String> overtaken = new ConcurrentSkipListSet<>();
            workers.run(
                    "Saving compacted topics",
                    snapshot.ranges().stream().filter(PartitionRange::compacted).toList(),
                    (range, progress) -> {
                        if (!save.test(range, progress)) {
                            overtaken.add(range.partition().topic());
                        }
                    });
            if (overtaken.isEmpty()) {
                return snapshot;
            }
            if (round == COMPACTED_ROUNDS_MAX) {
                warnings.addOmission(
                        "The backup may lack keys of these topics, because compaction keeps overtaking it: "
                                + String.join(", ", overtaken) + ". Raise their min.compaction.lag.ms.");
                return snapshot;
            }
            snapshot = later.get();
        }
    }

    private Supplier<ClusterSnapshot> snapshots(ClusterLogs source, CommitCut cut, TopicSelection selection) {
        var reader = new SnapshotReader(source, warnings);
        List<TopicDefinition> topics = reader.topics(selection);
        ClusterPolicies policies = new PolicyReader(source.admin(), "cluster", selection.isWholeCluster(), warnings)
                .read(ClusterPolicies.NONE);
        var hidden = new HiddenResources(source.admin(), warnings);
        hidden.checkTopics(selection);
        if (selection.isWholeCluster()) {
            hidden.checkGroups();
        }
        return () -> ConsistentSnapshot.take(
                source.admin(), () -> reader.snapshot(topics, policies), cut, PAUSE_WAIT, warnings);
    }
}
