package io.millrace.metadata.load;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.load.LoadReport.Directory;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** The load reports of several brokers, combined. Immutable. */
public final class ClusterLoad {
    /** The moving averages have reached 95 % of a steady rate by then. */
    private static final long SETTLED_TRAFFIC_MS = 15 * 60_000;

    private final Map<Integer, LoadReport> reports = new TreeMap<>();

    public ClusterLoad(Collection<LoadReport> reports) {
        reports.forEach(report -> this.reports.put(report.brokerId(), report));
    }

    /**
     * The load of a partition.
     *
     * @param bytes size of its largest replica
     */
    public record PartitionLoad(long bytes, long bytesInPerSecond, long bytesOutPerSecond) {}

    public PartitionLoad partition(Uuid topicId, int partition) {
        PartitionId id = new PartitionId(topicId, partition);
        long bytes = 0;
        long in = 0;
        long out = 0;
        for (LoadReport report : reports.values()) {
            Replica replica = report.replicas().get(id);
            if (replica != null) {
                bytes = Math.max(bytes, replica.bytes());
                in += replica.bytesInPerSecond();
                out += replica.bytesOutPerSecond();
            }
        }
        return new PartitionLoad(bytes, in, out);
    }

    /** The size of the largest replica of a partition. */
    public long bytes(Uuid topicId, int partition) {
        return partition(topicId, partition).bytes();
    }

    /** The file system that has a replica, if the broker has reported it. */
    public Optional<Uuid> fileSystem(int brokerId, Uuid topicId, int partition) {
        LoadReport report = reports.get(brokerId);
        Replica replica = report == null ? null : report.replicas().get(new PartitionId(topicId, partition));
        return report == null || replica == null || replica.directory() == Replica.UNKNOWN_DIRECTORY
                ? Optional.empty()
                : Optional.of(report.directories().get(replica.directory()).fileSystem());
    }

    public boolean hasReport(int brokerId) {
        return reports.containsKey(brokerId);
    }

    /** Whether all brokers have measured their traffic for long, or for about the same time. After a restart, a broker's rates are too low. */
    public boolean hasComparableTraffic() {
        LongSummaryStatistics measuredMs =
                reports.values().stream().mapToLong(LoadReport::measuredMs).summaryStatistics();
        return measuredMs.getMin() >= Math.min(SETTLED_TRAFFIC_MS, measuredMs.getMax() * 3 / 4);
    }

    public boolean hasFillingDisk() {
        DiskSpace space = reportedSpace();
        return reports.keySet().stream().flatMap(id -> space.of(id).stream()).anyMatch(DiskSpace.FileSystem::isFilling);
    }

    private DiskSpace reportedSpace() {
        Map<Integer, List<Directory>> directories = new HashMap<>();
        reports.forEach((id, report) -> directories.put(id, report.directories()));
        return new DiskSpace(directories);
    }

    /** The space that is left when all replicas of the image have caught up, including those that reassignments add. */
    public DiskSpace space(ClusterImage image) {
        DiskSpace space = reportedSpace();
        for (TopicImage topic : image.topics().values()) {
            int index = 0;
            for (PartitionImage partition : topic.partitions()) {
                addMissingBytes(space, new PartitionId(topic.id(), index++), partition);
            }
        }
        return space;
    }

    /** A replica that is in sync can be missing in a report from before it was copied. */
    private void addMissingBytes(DiskSpace space, PartitionId id, PartitionImage partition) {
        long bytes = bytes(id.topicId(), id.partition());
        for (int brokerId : bytes == 0 ? List.<Integer>of() : partition.targetReplicas()) {
            LoadReport report = reports.get(brokerId);
            Replica replica = report == null ? null : report.replicas().get(id);
            if (replica == null) {
                space.add(brokerId, bytes);
            } else if (!partition.inSync().contains(brokerId)) {
                space.add(brokerId, bytes - replica.bytes());
            }
        }
    }
}
