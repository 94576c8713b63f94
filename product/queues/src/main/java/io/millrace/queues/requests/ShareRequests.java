package io.millrace.queues.requests;

import io.millrace.api.queues.RedriveCounts;
import io.millrace.broker.api.Futures;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.queues.delivery.Acknowledgement;
import io.millrace.queues.delivery.Redrive;
import io.millrace.queues.share.SharePartition;
import io.millrace.queues.share.SharePartitions;
import io.millrace.queues.share.ShareSessions;
import io.millrace.replication.Replicas;
import io.millrace.replication.TopicReplicas;
import io.millrace.replication.partition.Partition;
import io.millrace.security.acl.ClientAccess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** What ShareFetch and ShareAcknowledge have in common: finding partitions, and acknowledgements. */
public record ShareRequests(
        Supplier<ClusterImage> image, Replicas replicas, SharePartitions partitions, ShareSessions sessions) {
    /**
     * A partition that this broker may lead.
     *
     * @param partition null with an error
     */
    public record Led(Errors error, @Nullable Partition partition) {}

    public Led led(ClientAccess access, SharePartitionKey key) {
        String name = image.get().topicNames().get(key.topicId());
        if (name != null && !access.permits(AclOperation.READ, ResourceType.TOPIC, name)) {
            return new Led(Errors.TOPIC_AUTHORIZATION_FAILED, null);
        }
        if (name != null && ReadOnly.group(image.get(), key.groupId(), name).isPresent()) {
            return new Led(Errors.POLICY_VIOLATION, null); // the primary would deliver the jobs again
        }
        return led(key);
    }

    public Led led(SharePartitionKey key) {
        TopicReplicas topic = replicas.topic(key.topicId());
        if (topic == null) {
            return new Led(Errors.UNKNOWN_TOPIC_ID, null);
        }
        Partition partition = topic.partition(key.partition());
        if (partition == null) {
            return new Led(topic.missing(key.partition()), null);
        }
        Errors error = partition.check(-1);
        return new Led(error, error == Errors.NONE ? partition : null);
    }

    /** Takes dead letters back, also into a group without members. */
    public CompletableFuture<RedriveCounts> redrive(SharePartitionKey key, Partition partition, Redrive redrive) {
        return partitions
                .open(key, partition)
                .redrive(redrive)
                .whenComplete((_, _) -> sessions.closeLaterIfUnused(key.groupId()));
    }

    /** Applies acknowledgements. Completes with one result for each partition when all are stored. */
    public CompletableFuture<Map<SharePartitionKey, Errors>> acknowledge(
            ClientAccess access, String memberId, Map<SharePartitionKey, List<Acknowledgement>> acknowledgements) {
        List<SharePartitionKey> keys = List.copyOf(acknowledgements.keySet());
        return Futures.collect(keys.stream()
                        .map(key -> acknowledge(access, memberId, key, acknowledgements.getOrDefault(key, List.of())))
                        .toList())
                .thenApply(errors -> {
                    Map<SharePartitionKey, Errors> results = new LinkedHashMap<>();
                    for (int i = 0; i < keys.size(); i++) {
                        results.put(keys.get(i), errors.get(i));
                    }
                    return results;
                });
    }

    private CompletableFuture<Errors> acknowledge(
            ClientAccess access, String memberId, SharePartitionKey key, List<Acknowledgement> acknowledgements) {
        Errors error = led(access, key).error();
        SharePartition partition = partitions.find(key);
        if (error != Errors.NONE || acknowledgements.isEmpty()) {
            return CompletableFuture.completedFuture(error);
        }
        return partition == null
                ? CompletableFuture.completedFuture(Errors.INVALID_RECORD_STATE)
                : partition.acknowledge(memberId, acknowledgements);
    }
}
