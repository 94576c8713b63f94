package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStore.Directory;
import io.millrace.storage.LogStore.LogSize;
import io.millrace.storage.PartitionLog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * DescribeLogDirs, versions 1 to 5 (KIP-113, 827, 1066): the partitions in each log directory of this broker, including
 * those that are being moved there. A partition that was never written to has no files yet; it is listed with size 0 in
 * the first online directory.
 */
public record DescribeLogDirsHandler(int brokerId, MetadataLog metadata, LogStore logs, Replicas replicas)
        implements ApiHandler<DescribeLogDirsRequestData> {
    private static final LogSize EMPTY = new LogSize(0, 0);

    @Override
    public Class<DescribeLogDirsRequestData> requestType() {
        return DescribeLogDirsRequestData.class;
    }

    /** Reads the sizes of the volumes, which may block. */
    @Override
    public CompletionStage<DescribeLogDirsResponseData> handle(
            RequestContext context, DescribeLogDirsRequestData request) {
        return CompletableFuture.supplyAsync(() -> response(request), context.blocking());
    }

    private DescribeLogDirsResponseData response(DescribeLogDirsRequestData request) {
        List<Directory> directories = logs.directories();
        Set<TopicPartition> requested = requestedPartitions(request);
        Map<TopicPartition, LogSize> unwritten = unwritten(metadata.image(), directories);
        boolean addUnwritten = true;
        DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
        for (Directory directory : directories) {
            Map<TopicPartition, LogSize> partitions = new HashMap<>();
            directory.logs().forEach((partition, size) -> partitions.put(partition.topicPartition(), size));
            if (directory.online() && addUnwritten) {
                partitions.putAll(unwritten);
                addUnwritten = false;
            }
            Map<TopicPartition, LogSize> futureReplicas = new HashMap<>();
            directory.copies().forEach((partition, size) -> futureReplicas.put(partition.topicPartition(), size));
            if (request.topics() != null) {
                partitions.keySet().retainAll(requested);
                futureReplicas.keySet().retainAll(requested);
            }
            response.results().add(result(directory, partitions, futureReplicas));
        }
        return response;
    }

    private static Set<TopicPartition> requestedPartitions(DescribeLogDirsRequestData request) {
        Set<TopicPartition> requested = new HashSet<>();
        if (request.topics() != null) {
            for (DescribableLogDirTopic topic : request.topics()) {
                topic.partitions().forEach(index -> requested.add(new TopicPartition(topic.topic(), index)));
            }
        }
        return requested;
    }

    private Map<TopicPartition, LogSize> unwritten(ClusterImage image, List<Directory> directories) {
        Map<TopicPartition, LogSize> unwritten = new HashMap<>();
        for (TopicImage topic : image.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                TopicIdPartition id = new TopicIdPartition(topic.id(), index, topic.name());
                if (topic.partitions().get(index).replicas().contains(brokerId)
                        && directories.stream()
                                .noneMatch(directory -> directory.logs().containsKey(id))) {
                    unwritten.put(id.topicPartition(), EMPTY);
                }
            }
        }
        return unwritten;
    }

    private DescribeLogDirsResult result(
            Directory directory, Map<TopicPartition, LogSize> partitions, Map<TopicPartition, LogSize> futureReplicas) {
        DescribeLogDirsResult result = new DescribeLogDirsResult()
                .setLogDir(directory.path().toAbsolutePath().toString());
        if (!directory.online()) {
            return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        }
        Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
        partitions.forEach((partition, size) -> partitions(topics, partition).add(describe(partition, size)));
        futureReplicas.forEach(
                (partition, size) -> partitions(topics, partition).add(describeFutureReplica(partition, size)));
        return result.setTopics(List.copyOf(topics.values()))
                .setIsCordoned(logs.moves().isCordoned(directory.path()))
                .setTotalBytes(directory.totalBytes())
                .setUsableBytes(directory.usableBytes());
    }

    private static List<DescribeLogDirsPartition> partitions(
            Map<String, DescribeLogDirsTopic> topics, TopicPartition partition) {
        return topics.computeIfAbsent(partition.topic(), name -> new DescribeLogDirsTopic().setName(name))
                .partitions();
    }

    /** Describes the future replica in the target directory of a move. Its lag is what has not been copied yet. */
    private DescribeLogDirsPartition describeFutureReplica(TopicPartition partition, LogSize size) {
        Partition replica = replicas.partition(partition.topic(), partition.partition());
        PartitionLog log = replica == null ? null : replica.logIfOpen();
        return new DescribeLogDirsPartition()
                .setPartitionIndex(partition.partition())
                .setPartitionSize(size.bytes())
                .setOffsetLag(log == null ? 0 : Math.max(0, log.end().offset() - size.endOffset()))
                .setIsFutureKey(true);
    }

    private DescribeLogDirsPartition describe(TopicPartition partition, LogSize size) {
        return new DescribeLogDirsPartition()
                .setPartitionIndex(partition.partition())
                .setPartitionSize(size.bytes())
                .setOffsetLag(lag(replicas.partition(partition.topic(), partition.partition()), size));
    }

    /** Distance of the log end to the high watermark; 0 if the log is not open. */
    private static long lag(@Nullable Partition partition, LogSize size) {
        return partition == null || partition.logIfOpen() == null
                ? 0
                : Math.max(0, size.endOffset() - partition.highWatermark().offset());
    }
}
