package io.millrace.standby.director;

import io.millrace.broker.api.CommandResults;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.StoppedTopics;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.standby.link.LinkSettings;
import io.millrace.standby.machine.Step;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections to the two clusters of a link. Each is opened at its first use. Used by one thread. */
final class Clusters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Clusters.class);

    final MetadataLog metadata;
    final StandbyLink link;
    final CopyChanges changes;
    private final Map<Step.Side, ClusterLogs> connected = new EnumMap<>(Step.Side.class);

    /** Logs each warning of the copiers once. */
    private final TransferListener listener = new TransferListener() {
        @Override
        public void progress(String status) {}

        @Override
        public void warning(String warning) {
            LOG.warn("Standby: {}", warning);
        }
    };

    final TransferWarnings warnings = new TransferWarnings(listener);

    Clusters(StandbyLink link, MetadataLog metadata, CopyChanges changes) {
        this.changes = changes;
        this.link = link;
        this.metadata = metadata;
    }

    ClusterLogs of(Step.Side side) {
        return connected.computeIfAbsent(
                side,
                _ -> LinkSettings.connect(
                        side == Step.Side.OWN ? LinkSettings.own(metadata.image(), link) : link.primary()));
    }

    ClusterLogs own() {
        return of(Step.Side.OWN);
    }

    ClusterLogs other() {
        return of(Step.Side.OTHER);
    }

    /** Returns a copier that knows nothing of earlier copies, and so compares with what this cluster has. It reads no records, and needs no primary. */
    ClusterCopy newCopy() {
        return new ClusterCopy(
                own(),
                link.primaryId(),
                own(),
                new CopySettings(Optional.empty(), Map.of(), false, true, Optional.of(changes), Optional.of(changes)),
                new PartitionWorkers(listener),
                StoppedTopics.never(),
                warnings);
    }

    /** Returns an image with all changes so far. */
    ClusterImage latest() {
        return CommandResults.latestImage(metadata).join();
    }

    @Override
    public void close() {
        connected.values().forEach(ClusterLogs::close);
    }
}
