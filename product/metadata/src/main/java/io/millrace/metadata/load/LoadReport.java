package io.millrace.metadata.load;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The load that one broker has measured.
 *
 * @param brokerEpoch epoch of the broker's registration
 * @param measuredMs time since the broker began to measure traffic. The rates are too low in the first minutes
 * @param directories the online log directories
 * @param replicas replicas with bytes or traffic, at most {@link #MAX_REPLICAS}
 */
public record LoadReport(
        int brokerId,
        long brokerEpoch,
        long measuredMs,
        List<Directory> directories,
        Map<PartitionId, Replica> replicas) {
    /** Keeps a report below 3 MB. A broker with more replicas leaves out those with the least load. */
    public static final int MAX_REPLICAS = 50_000;

    public LoadReport {
        directories = List.copyOf(directories);
        replicas = Collections.unmodifiableMap(new HashMap<>(replicas));
    }

    /**
     * The space of a log directory.
     *
     * @param fileSystem equal for directories on the same file system, also those of different brokers
     * @param cordoned whether the directory gets no new replicas
     */
    public record Directory(Uuid fileSystem, long totalBytes, long usableBytes, boolean cordoned) {
        /** Whether less than a third is free. */
        boolean isScarce() {
            return usableBytes < totalBytes / 3;
        }
    }

    public record PartitionId(Uuid topicId, int partition) {}

    /**
     * The load of a replica. Rates are moving averages of what clients have written to and read from this broker. After a change of leader, the
     * rates of the old and the new leader therefore add up to those of the partition.
     *
     * @param directory index in {@link LoadReport#directories}, or {@link #UNKNOWN_DIRECTORY}
     */
    public record Replica(int directory, long bytes, long bytesInPerSecond, long bytesOutPerSecond) {
        public static final int UNKNOWN_DIRECTORY = -1;
    }
}
