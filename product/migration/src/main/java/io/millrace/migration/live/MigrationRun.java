package io.millrace.migration.live;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.ClusterAdmin;
import io.millrace.client.RequestRetries;
import io.millrace.migration.MigrationException;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterIdentity;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.HiddenResources;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.SnapshotReader;
import io.millrace.migration.cluster.StoppedTopics;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.cluster.TopicOrigins;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.cluster.UnheldJobs;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.migration.schemas.SchemaImport;
import io.millrace.migration.schemas.SchemaOrigin;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicIdException;

/** Runs a migration in rounds, each of which copies a snapshot of the source. Any thread may stop it. */
public final class MigrationRun {
    private static final long PAUSE_MS = 500;

    /** Topics and policies are read less often than offsets, because they cost the source more. */
    private static final long METADATA_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClusterLogs source;
    private final ClusterLogs target;
    private final TopicSelection selection;
    private final CopySettings settings;
    private final boolean allowIncomplete;
    private final TransferListener listener;
    private final TransferWarnings warnings;
    private final PartitionWorkers workers;
    private final SnapshotReader snapshots;
    private final PolicyReader policies;
    private final ClusterCopy copy;
    private final Optional<SchemaOrigin> schemaOrigin;
    private final SchemaImport schemas;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private ClusterSnapshot snapshot = new ClusterSnapshot(List.of(), List.of(), List.of(), ClusterPolicies.NONE);
    private Map<ConfigResource, Map<String, String>> groupConfigs = Map.of();
    private String lastStatus = "";

    /** The ids by which records are fetched. */
    private final Map<String, Uuid> topicIds = new ConcurrentHashMap<>();

    private final String targetId;
    private ClusterIdentity identity;
    private boolean hadTopics;
    private boolean hasCheckedEarlierCopies;
    private boolean continuesEarlierRun;

    /** @param schemaOrigin empty to copy no schemas */
    public MigrationRun(
            ClusterLogs source,
            Optional<SchemaOrigin> schemaOrigin,
            ClusterLogs target,
            TopicSelection selection,
            CopySettings settings,
            boolean allowIncomplete,
            TransferListener listener) {
        this.source = source;
        this.target = target;
        this.identity = RequestRetries.call(() -> ClusterIdentity.read(source.admin()));
        this.targetId =
                RequestRetries.call(() -> await(target.admin().describeCluster().clusterId()));
        this.selection = selection;
        this.settings = settings;
        this.allowIncomplete = allowIncomplete;
        this.listener = listener;
        this.warnings = new TransferWarnings(listener);
        this.workers = new PartitionWorkers(listener);
        this.snapshots = new SnapshotReader(source, warnings);
        this.policies = new PolicyReader(source.admin(), "source", true, warnings);
        this.copy = new ClusterCopy(
                source.byTopicIds(topicIds),
                identity.clusterId(),
                target,
                settings,
                workers,
                StoppedTopics.individually(),
                warnings);
        this.schemaOrigin = schemaOrigin;
        this.schemas = new SchemaImport(target, SchemaImport.Purpose.MIGRATE, warnings);
    }

    public void stop() {
        stopped.countDown();
        workers.stop();
        schemaOrigin.ifPresent(SchemaOrigin::stop);
    }

    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    public TransferReport once() {
        try {
            snapshot = readAll();
            copySchemas();
            copy.copy(snapshot, groupConfigs);
            copy.renewOffsets(snapshot);
            if (continuesEarlierRun && selection.isWholeCluster()) {
                ClusterPolicies ofTarget =
                        new PolicyReader(target.admin(), "target", false, warnings).read(ClusterPolicies.NONE);
                RevokedAccess.report(source.admin(), snapshot.policies(), ofTarget, warnings);
            }
            long verified = copy.verify(snapshot);
            Readiness readiness = readiness(readAll());
            copySchemas();
            TransferReport report = report();
            report.addVerification(verified, settings.verifiesAll());
            boolean complete = !report.hasFailed();
            report.add(verdict(readiness, complete));
            report.put("lag", readiness.lag());
            report.put("openTransactions", readiness.openTransactions());
            report.put("readyToSwitch", readiness.isReady() && complete);
            return report;
        } catch (CancellationException e) {
            return stoppedReport();
        }
    }

    /** Runs after the offsets of the snapshot are read and before its records are copied, so that none of them lacks its schema. */
    private void copySchemas() {
        schemaOrigin.ifPresent(origin -> origin.copyChanges(schemas, warnings));
        if (schemas.isEmpty() && snapshot.topics().stream().anyMatch(TopicDefinition::validatesSchemas)) {
            warnings.add(
                    "Some topics validate schemas, but no schemas are copied. The target rejects new records until it has"
                            + " them. Name the registry with --from-registry.");
        }
    }

    private static String verdict(Readiness readiness, boolean complete) {
        if (!readiness.stoppedTopics().isEmpty()) {
            return "Not ready to switch: " + readiness.text() + '.';
        }
        if (!readiness.isReady()) {
            return "Not ready to switch: " + readiness.text()
                    + ". Stop the clients of the source, and run the command again.";
        }
        return complete
                ? "Ready to switch: the target has all records and group offsets of the source."
                : "Not ready to switch: the copy is incomplete.";
    }

    public TransferReport follow() {
        long metadataDueNanos = System.nanoTime();
        try {
            do {
                boolean withMetadata = System.nanoTime() - metadataDueNanos >= 0;
                if (tryRound(withMetadata) && withMetadata) {
                    metadataDueNanos = System.nanoTime() + METADATA_INTERVAL_NANOS;
                }
                tryRenewingOffsets();
                if (!selection.isWholeCluster()
                        && !snapshot.topics().isEmpty()
                        && warnings.stoppedTopics().containsAll(snapshot.topicNames())) {
                    break;
                }
            } while (!stopped.await(
                    Math.max(PAUSE_MS, schemaOrigin.map(SchemaOrigin::pauseMs).orElse(0L)), TimeUnit.MILLISECONDS));
            return stoppedReport();
        } catch (CancellationException e) {
            return stoppedReport();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private boolean tryRound(boolean withMetadata) {
        try {
            snapshot = withMetadata ? readAll() : readOffsets();
            requireSameTarget();
            copySchemas();
            copy.copy(snapshot, groupConfigs);
            if (withMetadata) {
                showOnce(
                        "Following: " + copy.copied().text() + " copied; "
                                + readiness(readOffsets()).text() + '.',
                        listener::progress);
            }
            return true;
        } catch (RetriableException e) {
            showOnce("Trying again after a failure: " + e.getMessage(), listener::warning);
            return false;
        }
    }

    /** Also runs while the source does not answer, when the target may have the only offsets. */
    private void tryRenewingOffsets() {
        try {
            requireSameTarget();
            copy.renewOffsets(snapshot);
        } catch (RetriableException e) {
            showOnce("Trying again after a failure: " + e.getMessage(), listener::warning);
        }
    }

    private ClusterSnapshot readAll() {
        checkClusters();
        // A topic that is deleted during the run does not end it.
        TopicSelection present = snapshot.topics().isEmpty()
                ? selection
                : selection.withoutUnmatched(identity.topicIds().keySet());
        ClusterSnapshot next = confirmed(snapshots.snapshot(
                snapshots.topics(present),
                selection.isWholeCluster() ? policies.read(snapshot.policies()) : ClusterPolicies.NONE));
        groupConfigs =
                selection.isWholeCluster() ? next.policies().configs() : policies.groupConfigs(next.shareGroups());
        UnheldJobs.report(ClusterAdmin.operations(source.admin()), next, groupConfigs, warnings);
        SourceRules.requireSomePolicies(hadTopics, snapshot.policies(), next.policies());
        hadTopics = !identity.topicIds().isEmpty();
        if (!hasCheckedEarlierCopies) {
            var origins = TopicOrigins.read(
                    target.admin(),
                    RequestRetries.call(() -> await(target.admin().listTopics().names())));
            SourceRules.checkEarlierCopies(identity, next.topics(), origins).ifPresent(warnings::add);
            continuesEarlierRun = origins.values().stream()
                    .anyMatch(origin -> origin.clusterId().equals(identity.clusterId()));
            var hidden = new HiddenResources(source.admin(), warnings);
            hidden.checkTopics(selection);
            hidden.checkGroups();
            hasCheckedEarlierCopies = true;
        }
        return next;
    }

    private ClusterSnapshot readOffsets() {
        checkClusters();
        return confirmed(snapshots.snapshot(
                snapshot.topics().stream().filter(identity::has).toList(), snapshot.policies()));
    }

    /** Offsets and policies are read by address and name. They count only if the ids are still the same afterwards. */
    private ClusterSnapshot confirmed(ClusterSnapshot read) {
        checkClusters();
        for (TopicDefinition topic : read.topics()) {
            if (identity.topicIds().containsKey(topic.name()) && !identity.has(topic)) {
                throw new UnknownTopicIdException(
                        "Topic " + topic.name() + " was created again in the source while it was read");
            }
        }
        topicIds.putAll(read.topicIds());
        return read;
    }

    private void checkClusters() {
        ClusterIdentity now = RequestRetries.call(() -> ClusterIdentity.read(source.admin()));
        SourceRules.requireSameSource(identity, now);
        for (TopicDefinition topic : snapshot.topics()) {
            if (identity.has(topic) && !now.has(topic)) {
                warnings.add("Topic " + topic.name() + " was deleted in the source. The target keeps its copy.");
            }
        }
        identity = now;
    }

    private void requireSameTarget() {
        String now = await(target.admin().describeCluster().clusterId());
        if (!now.equals(targetId)) {
            throw new MigrationException("The target is now the cluster " + now + " instead of " + targetId
                    + ". Check --bootstrap, and run the command again to copy to the new cluster.");
        }
    }

    private void showOnce(String status, Consumer<String> show) {
        if (!status.equals(lastStatus)) {
            lastStatus = status;
            show.accept(status);
        }
    }

    private TransferReport report() {
        var report = new TransferReport("Copied", copy.copied(), snapshot, warnings, allowIncomplete);
        report.put("stoppedTopics", warnings.stoppedTopics());
        schemas.addTo(report);
        return report;
    }

    private TransferReport stoppedReport() {
        TransferReport report = report();
        report.add("Stopped. Run the command again to continue, with --once before you switch.");
        report.put("readyToSwitch", false);
        return report;
    }

    private Readiness readiness(ClusterSnapshot now) {
        copy.stopChangedTopics(now);
        long open = target.openImportedTransactions(copy.running(snapshot).partitions()).stream()
                .map(ProducerState::producerId)
                .distinct()
                .count();
        return new Readiness(copy.lag(now), open, copy.hasCopiedGroups(now), warnings.stoppedTopics());
    }

    /** The differences between source and target that prevent the switch. */
    private record Readiness(long lag, long openTransactions, boolean groupsCopied, List<String> stoppedTopics) {
        boolean isReady() {
            return lag == 0 && openTransactions == 0 && groupsCopied && stoppedTopics.isEmpty();
        }

        String text() {
            return String.format(
                            Locale.ROOT,
                            "lag %,d, open transactions %d, group offsets %s",
                            lag,
                            openTransactions,
                            groupsCopied ? "up to date" : "behind")
                    + (stoppedTopics.isEmpty() ? "" : ", stopped topics " + String.join(", ", stoppedTopics));
        }
    }
}
