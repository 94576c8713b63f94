package io.millrace.broker.cluster.logdir;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.KeptTopicName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports replicas that were in log directories which this broker no longer has. Otherwise the broker could become the
 * leader of partitions whose records it has lost.
 */
public final class MissingLogDirs {
    private static final Logger LOG = LoggerFactory.getLogger(MissingLogDirs.class);

    private MissingLogDirs() {}

    /** Ids of the log directories that this broker has, or had, according to the cluster metadata. */
    public static Set<Uuid> knownIds(ClusterImage image, int brokerId) {
        Set<Uuid> known = new HashSet<>();
        @Nullable BrokerRegistration self = image.brokers().get(brokerId);
        if (self != null) {
            known.addAll(self.directories());
        }
        for (String name : image.replicas().topicsOn(brokerId)) {
            for (PartitionImage partition : image.topic(name).orElseThrow().partitions()) {
                known.add(partition.directory(brokerId));
            }
        }
        known.remove(PartitionImage.UNASSIGNED);
        known.remove(PartitionImage.LOST);
        return known;
    }

    /**
     * Reports all replicas without a log as lost. To be called between registration and unfencing.
     *
     * @param stored partitions that have a log
     * @return false if the cluster has removed this broker
     */
    public static boolean report(MetadataLog metadata, int brokerId, Set<TopicIdPartition> stored) throws IOException {
        ClusterImage image = metadata.image();
        @Nullable BrokerRegistration self = image.brokers().get(brokerId);
        if (self == null) {
            return false;
        }
        List<DirectoryAssignment> lost = lost(image, stored, brokerId);
        if (!lost.isEmpty()) {
            LOG.warn("A log directory is missing. These replicas are fetched from other brokers: {}", lost);
            StartupWait.applyUntilConfirmed(metadata, new AssignDirectories(brokerId, self.epoch(), lost));
        }
        return true;
    }

    private static List<DirectoryAssignment> lost(ClusterImage image, Set<TopicIdPartition> stored, int brokerId) {
        // A log has another name, or a former id, if this broker has missed a deletion or a restoration.
        Set<TopicIdPartition> present = stored.stream()
                .map(log -> KeptTopicName.of(image.deleted().currentId(log.topicId()), log.partition()))
                .collect(Collectors.toSet());
        List<DirectoryAssignment> lost = new ArrayList<>();
        for (TopicImage topic : image.topicsWithLogsOn(brokerId)) {
            List<Integer> partitions = new ArrayList<>();
            for (int index = 0; index < topic.partitions().size(); index++) {
                if (topic.partitions().get(index).replicas().contains(brokerId)
                        && !present.contains(KeptTopicName.of(topic.id(), index))) {
                    partitions.add(index);
                }
            }
            if (!partitions.isEmpty()) {
                lost.add(new DirectoryAssignment(PartitionImage.LOST, topic.id(), partitions));
            }
        }
        return lost;
    }
}
