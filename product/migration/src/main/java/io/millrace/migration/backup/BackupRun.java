package io.millrace.migration.backup;

import static io.millrace.migration.admin.AdminResponses.await;

import io.millrace.formats.registry.RegistryExport;
import io.millrace.migration.MigrationException;
import io.millrace.migration.TransferListener;
import io.millrace.migration.admin.RequestRetries;
import io.millrace.migration.cluster.ClusterIdentity;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.SnapshotReader;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.BatchCounts;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.migration.schemas.ClusterSchemas;
import io.millrace.protocol.connector.ConnectTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Saves a running cluster in a file. Any thread may stop it. */
public final class BackupRun {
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

    public TransferReport save(
            ClusterLogs source, TopicSelection selection, boolean withSchemas, boolean allowIncomplete) {
        try (var writer = new BackupWriter(file)) {
            await(source.admin().describeCluster().nodes()); // reports a wrong security protocol without retries
            ClusterIdentity before = RequestRetries.call(() -> ClusterIdentity.read(source.admin()));
            ClusterSnapshot snapshot = snapshot(source, selection);
            // After the offsets are fixed, so that no saved record lacks its schema.
            Optional<RegistryExport<BackupCatalogueV2.SchemaPage>> schemas =
                    withSchemas ? new ClusterSchemas(source).export(writer::saveSchemas, warnings) : Optional.empty();
            before.replacementIn(RequestRetries.call(() -> ClusterIdentity.read(source.admin())))
                    .ifPresent(change -> {
                        throw new MigrationException(
                                "The cluster " + change + ". No backup was written. Check --bootstrap.");
                    });
            BatchSource logs = source.byTopicIds(snapshot.topicIds());
            var saved = new BatchCounts();
            workers.run(
                    "Saving",
                    snapshot.ranges(),
                    (range, progress) -> writer.save(logs, range, saved.andThen(progress)));
            writer.finish(snapshot, schemas.map(RegistryExport::pages).orElse(List.of()));
            var report = new TransferReport("Saved", saved, snapshot, warnings, allowIncomplete);
            schemas.ifPresent(
                    export -> report.add(String.format(Locale.ROOT, "Schema versions: %,d.", export.versions())));
            report.put("schemaVersions", schemas.map(RegistryExport::versions).orElse(0));
            if (snapshot.topicNames().stream().anyMatch(ConnectTopics::hasConfigs)) {
                report.add("It has the configurations of connectors, with all passwords that are written in them."
                        + " To leave them out, add --exclude '" + ConnectTopics.PREFIX + "*'.");
            }
            report.add("The backup is in " + file);
            report.put("file", file.toString());
            return report;
        } catch (IOException | UncheckedIOException e) {
            throw BackupPaths.failure("write", file, e);
        }
    }

    private ClusterSnapshot snapshot(ClusterLogs source, TopicSelection selection) {
        var reader = new SnapshotReader(source, warnings);
        List<TopicDefinition> topics = reader.topics(selection);
        ClusterPolicies policies = new PolicyReader(source.admin(), "cluster", selection.isWholeCluster(), warnings)
                .read(ClusterPolicies.NONE);
        return ConsistentSnapshot.take(source.admin(), () -> reader.snapshot(topics, policies), warnings);
    }
}
