package io.millrace.api.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The rows of the reports. Their component names are JSON fields. Rates are averages of the last 30 to 60 seconds. */
public final class ActivityRows {
    /** Stands for a number that is not known, or for a time that never comes. */
    public static final long NONE = -1;

    private ActivityRows() {}

    /** @param sizeBytes all replicas together */
    public record TopicRow(
            String topic,
            long sizeBytes,
            double bytesInPerSecond,
            double recordsInPerSecond,
            double bytesOutPerSecond) {
        public static final Comparator<TopicRow> FASTEST_FIRST = Comparator.comparingDouble(TopicRow::bytesInPerSecond)
                .thenComparingLong(TopicRow::sizeBytes)
                .reversed()
                .thenComparing(TopicRow::topic);

        public TopicRow plus(TopicRow other) {
            return new TopicRow(
                    topic,
                    sizeBytes + other.sizeBytes,
                    bytesInPerSecond + other.bytesInPerSecond,
                    recordsInPerSecond + other.recordsInPerSecond,
                    bytesOutPerSecond + other.bytesOutPerSecond);
        }
    }

    /** The acknowledged writes of one client to one topic since the brokers started. */
    public record WriterRow(
            String topic,
            String principal,
            String clientId,
            String address,
            long records,
            long bytes,
            long firstWriteMs,
            long lastWriteMs,
            double recordsPerSecond,
            double bytesPerSecond) {
        public WriterRow plus(WriterRow other) {
            return new WriterRow(
                    topic,
                    principal,
                    clientId,
                    address,
                    records + other.records,
                    bytes + other.bytes,
                    Math.min(firstWriteMs, other.firstWriteMs),
                    Math.max(lastWriteMs, other.lastWriteMs),
                    recordsPerSecond + other.recordsPerSecond,
                    bytesPerSecond + other.bytesPerSecond);
        }
    }

    /** The traffic of one client. "In" is what brokers receive. Totals count from the start of the brokers. */
    public record ClientRow(
            String principal,
            String clientId,
            String address,
            double bytesInPerSecond,
            double bytesOutPerSecond,
            double requestsPerSecond,
            long bytesIn,
            long bytesOut,
            long throttleMs) {
        public ClientRow plus(ClientRow other) {
            return new ClientRow(
                    principal,
                    clientId,
                    address,
                    bytesInPerSecond + other.bytesInPerSecond,
                    bytesOutPerSecond + other.bytesOutPerSecond,
                    requestsPerSecond + other.requestsPerSecond,
                    bytesIn + other.bytesIn,
                    bytesOut + other.bytesOut,
                    throttleMs + other.throttleMs);
        }
    }

    /**
     * A log directory and its volume.
     *
     * @param growthBytesPerSecond trend of the used space of the volume
     * @param observedSeconds time that the trend covers, at most an hour; 0 if there is no trend yet
     * @param fullInSeconds {@link #NONE} if the volume is not filling up
     */
    public record DiskRow(
            int broker,
            String directory,
            boolean online,
            boolean full,
            long totalBytes,
            long usableBytes,
            long logBytes,
            double growthBytesPerSecond,
            long observedSeconds,
            long fullInSeconds) {}

    /**
     * A change of the cluster.
     *
     * @param kind topic, group, broker, user, acl, quota or client_metrics; for automatic moves repair, growth or balance
     * @param principal empty, like client id and address, if no administrative request made the change
     */
    public record ChangeRow(
            long timeMs, String kind, String name, String change, String principal, String clientId, String address) {}

    /**
     * The position of a group in one partition. Offsets and lag are {@link #NONE} if a broker that knows them does not answer.
     *
     * @param committedOffset for a share group, its start offset
     * @param lagMs age of the next record that the group has not consumed
     * @param type classic, consumer, share or streams
     * @param uncommitted whether the group reads the partition, but has no offset in it. Its lag is then 0 if the partition is empty,
     *     and otherwise unknown
     */
    public record LagRow(
            String group,
            String topic,
            int partition,
            long committedOffset,
            long endOffset,
            long lag,
            long lagMs,
            String type,
            boolean uncommitted) {
        /** Whether the partition may have records that no lag counts. */
        @JsonIgnore
        public boolean isLeftOut() {
            return uncommitted && lag != 0;
        }
    }

    /** A piece of a broker's load report, in Base64. */
    public record LoadRow(int broker, String part) {}

    /**
     * A move that balances the cluster or, with an empty topic, something that remains uneven.
     *
     * @param replicas broker ids separated by commas, like {@code newReplicas}
     * @param bytes size of one replica
     */
    public record BalanceRow(
            String topic,
            int partition,
            String replicas,
            String newReplicas,
            long bytes,
            String reason,
            boolean pinned) {
        public List<Integer> before() {
            return ids(replicas);
        }

        public List<Integer> after() {
            return ids(newReplicas);
        }

        private static List<Integer> ids(String text) {
            return Stream.of(text.split(",", -1)).map(Integer::valueOf).toList();
        }
    }

    /** @param partitions ranges of the pinned partitions, such as {@code 0-3,7}. A very long list continues in the next row */
    public record PinRow(String topic, String partitions) {}

    /**
     * The state of a broker's process.
     *
     * @param clockMs its wall-clock time when it answered
     * @param notReady the reasons of {@code /health/ready}; empty if it is ready
     * @param ignoredKeys the warning about keys without effect; empty if there is none
     * @param certificateExpiryMs earliest end of a certificate of its listeners; {@link #NONE} without TLS
     * @param heapBytes the maximum; 0 from a version that reports neither this nor the components after it
     * @param openFilesMax the limit of the process
     * @param insecureListeners names of the listeners that lack TLS or authentication, separated by commas
     * @param version of its program; empty if unknown, like the commit
     * @param clockErrorMs see {@link io.millrace.metadata.clock.ClockStatus}, also for {@code expiryWaitMs}
     * @param protocols the security protocols of its listeners in their order, separated by commas; empty if unknown
     */
    public record BrokerRow(
            int broker,
            long clockMs,
            String notReady,
            String ignoredKeys,
            long certificateExpiryMs,
            long corruptBatches,
            long heapBytes,
            long openFilesMax,
            String insecureListeners,
            String version,
            String commit,
            long clockErrorMs,
            long expiryWaitMs,
            String protocols) {}

    /**
     * The counters of a broker since its start.
     *
     * @param monotonicMs comparable only with other rows of the same process
     * @param errors failed produce and fetch requests, without redirects to a new leader
     * @param produceBuckets requests by latency, separated by commas; empty before the first request
     */
    public record TrafficRow(
            int broker,
            long monotonicMs,
            long connections,
            long receivedBytes,
            long sentBytes,
            long errors,
            String produceBuckets,
            String fetchBuckets) {}
}
