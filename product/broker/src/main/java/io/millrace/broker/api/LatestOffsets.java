package io.millrace.broker.api;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.LeaderClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Asks the leaders of partitions for their high watermarks. Safe for any thread. */
public record LatestOffsets(Supplier<ClusterImage> image, BrokerRequests brokers) {
    /** The high watermark of a partition, or the error of its leader. */
    public record Latest(Errors error, long offset) {
        private static final long UNKNOWN = -1;

        static Latest failed(Errors error) {
            return new Latest(error, UNKNOWN);
        }
    }

    /** Completes with a result for each partition. */
    public CompletableFuture<Map<TopicPartition, Latest>> of(List<TopicPartition> partitions) {
        ClusterImage current = image.get();
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        partitions.forEach(partition -> byLeader.computeIfAbsent(leader(current, partition), _ -> new ArrayList<>())
                .add(partition));
        CompletableFuture<Map<TopicPartition, Latest>> all = CompletableFuture.completedFuture(new HashMap<>());
        for (Map.Entry<Integer, List<TopicPartition>> entry : byLeader.entrySet()) {
            all = all.thenCombine(ask(entry.getKey(), entry.getValue()), (results, more) -> {
                results.putAll(more);
                return results;
            });
        }
        return all;
    }

    private static int leader(ClusterImage image, TopicPartition partition) {
        TopicImage topic = image.topics().get(partition.topic());
        return topic == null || partition.partition() >= topic.partitions().size()
                ? -1
                : topic.partitions().get(partition.partition()).leader();
    }

    private CompletableFuture<Map<TopicPartition, Latest>> ask(int leader, List<TopicPartition> partitions) {
        Map<TopicPartition, Latest> results = new HashMap<>();
        partitions.forEach(partition -> results.put(partition, Latest.failed(Errors.LEADER_NOT_AVAILABLE)));
        if (leader < 0) {
            return CompletableFuture.completedFuture(results);
        }
        return new LeaderClient(brokers, leader)
                .listOffsets(partitions, ListOffsetsRequest.LATEST_TIMESTAMP)
                .thenApply(offsets -> {
                    offsets.forEach((id, found) ->
                            results.put(id, new Latest(Errors.forCode(found.errorCode()), found.offset())));
                    return results;
                })
                .exceptionally(_ -> results);
    }
}
