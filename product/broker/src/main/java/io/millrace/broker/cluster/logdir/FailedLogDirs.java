package io.millrace.broker.cluster.logdir;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.KeptTopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports failed log directories, so that other brokers lead their partitions. The cluster does not know the
 * directories of replicas until then. So this broker first assigns the affected replicas to the directory, and then
 * reports the directory as failed. A timer calls {@link #tick}.
 */
public final class FailedLogDirs {
    private static final Logger LOG = LoggerFactory.getLogger(FailedLogDirs.class);

    private final int brokerId;
    private final MetadataLog metadata;
    private final LogDirStatus logDirs;
    private final Consumer<List<Uuid>> report;

    private List<Uuid> reported = List.of();
    private volatile boolean assigning;

    /** @param report receives the ids of all failed directories whenever another one has failed */
    public FailedLogDirs(int brokerId, MetadataLog metadata, LogDirStatus logDirs, Consumer<List<Uuid>> report) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.logDirs = logDirs;
        this.report = report;
    }

    public void tick(ClusterImage image) {
        if (assigning || logDirs.failed().size() == reported.size()) {
            return;
        }
        List<Uuid> failed = logDirs.failed().stream().map(logDirs::id).sorted().toList();
        @Nullable BrokerRegistration self = image.brokers().get(brokerId);
        @Nullable
        Uuid unreported =
                failed.stream().filter(id -> !reported.contains(id)).findFirst().orElse(null);
        if (self == null || unreported == null || !self.directories().contains(unreported)) {
            return;
        }
        assigning = true;
        var _ = metadata.submit(new AssignDirectories(brokerId, self.epoch(), offlineReplicas(image, unreported)))
                .whenComplete((applied, failure) -> {
                    if (failure == null) {
                        reported = failed;
                        report.accept(failed);
                    } else {
                        LOG.info("Cannot report a failed log directory yet, will retry: {}", failure.toString());
                    }
                    assigning = false;
                });
    }

    /** If several directories fail at once, the replicas of all are assigned to one of them: none of them is online. */
    private List<DirectoryAssignment> offlineReplicas(ClusterImage image, Uuid directory) {
        List<DirectoryAssignment> assignments = new ArrayList<>();
        for (String name : image.replicas().topicsOn(brokerId)) {
            @Nullable TopicImage topic = image.topics().get(name);
            List<Integer> partitions = new ArrayList<>();
            for (int index = 0; topic != null && index < topic.partitions().size(); index++) {
                PartitionImage partition = topic.partitions().get(index);
                if (partition.replicas().contains(brokerId) && logDirs.isOffline(name, index)) {
                    partitions.add(index);
                }
            }
            if (topic != null && !partitions.isEmpty()) {
                assignments.add(new DirectoryAssignment(directory, topic.id(), partitions));
            }
        }
        for (DeletedTopics.Kept kept : image.deleted().kept().values()) {
            List<Integer> partitions = kept.partitionsOn(brokerId).stream()
                    .filter(index -> logDirs.isOffline(KeptTopicName.of(kept.id()), index))
                    .toList();
            if (!partitions.isEmpty()) {
                assignments.add(new DirectoryAssignment(directory, kept.id(), partitions));
            }
        }
        return assignments;
    }
}
