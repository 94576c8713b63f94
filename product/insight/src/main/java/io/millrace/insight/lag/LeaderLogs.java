package io.millrace.insight.lag;

import io.millrace.broker.api.Await;
import io.millrace.insight.lag.BatchProbe.Missing;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.remote.read.ReadRequest;
import io.millrace.remote.read.ReadResult;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads offsets and committed records from the leaders of partitions: from the logs of this broker, and with requests
 * from other brokers. Safe for any thread. All methods may wait, so they must not run on an event loop.
 */
public final class LeaderLogs {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLogs.class);

    private final Supplier<ClusterImage> image;
    private final Replicas replicas;
    private final RemoteLeaders remote;

    public LeaderLogs(Supplier<ClusterImage> image, Replicas replicas, BrokerRequests requests) {
        this.image = image;
        this.replicas = replicas;
        this.remote = new RemoteLeaders(requests);
    }

    /**
     * The records that consumers can read.
     *
     * @param start log start offset
     * @param end high watermark
     */
    public record Range(long start, long end) {}

    /** Finds where partitions start and end. Partitions whose leader does not answer are missing in the result. */
    public Map<TopicPartition, Range> ranges(Collection<TopicPartition> partitions) {
        Map<TopicPartition, Range> found = new HashMap<>();
        Map<Integer, List<TopicPartition>> others = new HashMap<>();
        for (TopicPartition partition : partitions) {
            int leader = leader(partition);
            if (leader == replicas.brokerId()) {
                addLocalRange(partition, found);
            } else if (leader != PartitionImage.NO_LEADER) {
                others.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
            }
        }
        others.forEach((leader, theirs) -> {
            try {
                found.putAll(remote.ranges(leader, theirs));
            } catch (IOException e) {
                LOG.debug("Cannot read the offsets of partitions that broker {} leads", leader, e);
            }
        });
        return found;
    }

    private void addLocalRange(TopicPartition id, Map<TopicPartition, Range> found) {
        try {
            Partition partition = local(id);
            PartitionLog log = Await.response(partition.log());
            found.put(
                    id,
                    new Range(log.logStartOffset(), partition.highWatermark().offset()));
        } catch (IOException e) {
            LOG.debug("Cannot read the offsets of {}", id, e);
        }
    }

    /** Finds the first record that is not older than a timestamp. Returns the partition's end if there is none. */
    public long offsetAt(TopicPartition id, long timestampMs) throws IOException {
        int leader = leader(id);
        long listed = listedOffset(leader, id, timestampMs);
        BatchProbe first = probe(Map.of(id, listed), IsolationLevel.READ_UNCOMMITTED, TimestampScan.DOWNLOAD_WAIT_MS)
                .get(id);
        boolean isExact = first == Missing.NO_BATCH || (first instanceof BatchProbe.Batch batch && !batch.isSkipped());
        return isExact ? listed : new TimestampScan(timestampMs).run(remote, leader, id, listed);
    }

    /** Reads the timestamp of the first record from an offset on, in the batch with that offset. Empty if that fails. */
    OptionalLong timestampAt(TopicPartition id, long offset, int downloadWaitMs) {
        try {
            return new FirstTimestamp().read(remote, leader(id), id, offset, downloadWaitMs);
        } catch (IOException | KafkaException e) {
            LOG.debug("Cannot read {} at offset {}", id, offset, e);
            return OptionalLong.empty();
        }
    }

    /** The answer of ListOffsets, which can be a transaction marker. */
    private long listedOffset(int leader, TopicPartition id, long timestampMs) throws IOException {
        if (leader != replicas.brokerId()) {
            return remote.offsetAt(leader, id, timestampMs);
        }
        Partition partition = local(id);
        PartitionLog log = Await.response(partition.log());
        long end = partition.highWatermark().offset();
        return Await.response(replicas.reads().firstAtOrAfter(log, timestampMs, end, Runnable::run))
                .map(TimestampedOffset::offset)
                .orElse(end);
    }

    /** Returns the topic id of each of these partitions that exists. */
    Map<TopicPartition, Uuid> topicIds(Collection<TopicPartition> partitions) {
        Map<TopicPartition, Uuid> ids = new HashMap<>();
        partitions.forEach(id -> topicOf(id).ifPresent(topic -> ids.put(id, topic.id())));
        return ids;
    }

    /**
     * Reads the headers of the batches at some offsets, with one request to each leader. The caller asks again for those that are missing in
     * the result.
     *
     * @param downloadWaitMs time to wait if a batch has to come from tiered storage. With 0, no download is started
     */
    Map<TopicPartition, BatchProbe> probe(Map<TopicPartition, Long> offsets, IsolationLevel level, int downloadWaitMs) {
        Map<TopicPartition, BatchProbe> found = new HashMap<>();
        Map<Integer, Map<TopicPartition, Long>> others = new HashMap<>();
        offsets.forEach((id, offset) -> {
            int leader = leader(id);
            if (leader == replicas.brokerId()) {
                found.put(id, probeLocal(id, offset, level, downloadWaitMs));
            } else {
                others.computeIfAbsent(leader, _ -> new LinkedHashMap<>()).put(id, offset);
            }
        });
        others.forEach((leader, theirs) -> {
            try {
                found.putAll(remote.probe(leader, theirs, level, downloadWaitMs));
            } catch (IOException e) {
                LOG.debug("Cannot read the partitions that broker {} leads", leader, e);
                theirs.keySet().forEach(id -> found.put(id, Missing.FAILED));
            }
        });
        return found;
    }

    private BatchProbe probeLocal(TopicPartition id, long offset, IsolationLevel level, int downloadWaitMs) {
        try {
            Partition partition = local(id);
            PartitionLog log = Await.response(partition.log());
            boolean committed = level == IsolationLevel.READ_COMMITTED;
            LogPosition end = committed ? partition.lastStable(partition.highWatermark()) : partition.highWatermark();
            if (offset >= end.offset()) {
                return Missing.NO_BATCH;
            }
            ReadRequest request =
                    ReadRequest.oneBatch(offset, end, downloadWaitMs > 0).withAborted(committed);
            if (downloadWaitMs > 0) {
                replicas.reads().await(log, request, downloadWaitMs).release();
            }
            return replicas.reads().read(log, request) instanceof ReadResult.Records records
                    ? firstBatch(records)
                    : Missing.REMOTE;
        } catch (IOException | KafkaException e) {
            LOG.debug("Cannot read {} at offset {}", id, offset, e);
            return Missing.FAILED;
        }
    }

    private static BatchProbe firstBatch(ReadResult.Records records) throws IOException {
        try {
            ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
            records.slice().copyTo(header, 0);
            return BatchProbe.of(
                    header.flip(),
                    records.aborted().stream()
                            .map(aborted -> new AbortedTransaction()
                                    .setProducerId(aborted.producerId())
                                    .setFirstOffset(aborted.firstOffset())));
        } finally {
            records.slice().release();
        }
    }

    private Partition local(TopicPartition id) throws IOException {
        Partition partition = replicas.partition(id.topic(), id.partition());
        Errors error = partition == null ? Errors.NOT_LEADER_OR_FOLLOWER : partition.check(-1);
        if (partition == null || error != Errors.NONE) {
            throw new IOException("Cannot read " + id + ": " + error.message());
        }
        return partition;
    }

    private Optional<TopicImage> topicOf(TopicPartition id) {
        return image.get().topic(id.topic()).filter(topic -> topic.hasPartition(id.partition()));
    }

    private int leader(TopicPartition id) {
        return topicOf(id)
                .map(topic -> topic.partitions().get(id.partition()).leader())
                .orElse(PartitionImage.NO_LEADER);
    }
}
