package io.millrace.migration.backup;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.RequestRetries;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.ExpiredRecords;
import io.millrace.migration.cluster.StoppedTopics;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.migration.schemas.SchemaImport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.Uuid;

/** Copies a backup into a running cluster. */
public final class RestoreRun {
    private final Path path;
    private final Path file;
    private final TransferListener listener;

    /** @param path a backup file, or a directory, whose latest backup is used */
    public RestoreRun(Path path, TransferListener listener) {
        this.path = path;
        this.listener = listener;
        try {
            file = BackupPaths.toRead(path);
        } catch (IOException | UncheckedIOException e) {
            throw BackupPaths.failure("read", path, e);
        }
    }

    /** @param topicConfig replaces the saved configuration of each topic */
    public TransferReport restore(
            ClusterLogs target,
            TopicSelection selection,
            Map<String, String> topicConfig,
            CopySettings settings,
            boolean allowIncomplete,
            boolean allowExpired) {
        topicConfig.forEach(TopicConfigs.catalogue()::parse);
        try (FileChannel channel = FileChannel.open(file)) {
            var backup = new BackupReader(file, channel);
            ClusterSnapshot all = backup.snapshot();
            Set<Uuid> inTarget = RequestRetries.call(
                            () -> await(target.admin().listTopics().listings()))
                    .stream()
                    .map(TopicListing::topicId)
                    .collect(Collectors.toSet());
            ClusterSnapshot saved = all.only(selection, all.policies().configs(), inTarget)
                    .with(selection.isWholeCluster() ? all.policies() : ClusterPolicies.NONE);
            ClusterSnapshot chosen = saved.withTopicConfig(topicConfig);
            var warnings = new TransferWarnings(listener);
            ExpiredRecords.Search search = (range, hasExpired) -> ExpiredRecords.read(backup, range, hasExpired);
            new ExpiredRecords(allowExpired, warnings)
                    .check(
                            saved,
                            backup.timeMs(),
                            topicConfig,
                            search.sparingJobs(saved, all.policies().configs()));
            var copy = new ClusterCopy(
                    backup,
                    "",
                    target,
                    settings,
                    new PartitionWorkers(listener),
                    StoppedTopics.individually(),
                    warnings);
            SchemaImport schemas = SchemaImport.forRestore(target, selection, warnings);
            if (settings.copiesSchemas()) {
                schemas.check(backup.schemaPages());
                schemas.restore(backup.schemaPages());
            }
            copy.restoreConnectorsStopped(chosen);
            copy.keepPresentState(topicConfig.keySet());
            copy.copy(chosen, all.policies().configs());
            long verified = copy.verify(chosen);
            var report = new TransferReport("Restored", copy.copied(), chosen, warnings, allowIncomplete);
            report.put("stoppedTopics", warnings.stoppedTopics());
            schemas.addTo(report);
            report.addVerification(verified, settings.verifiesAll());
            report.add("The backup was " + file);
            report.put("file", file.toString());
            return report;
        } catch (IOException | UncheckedIOException e) {
            throw BackupPaths.failure("read", path, e);
        }
    }
}
