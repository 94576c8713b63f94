package io.millrace.queues.share;

import io.millrace.broker.groups.CoordinatorLookup;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.BrokerRequests;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks the coordinator of a share group whether a member has a partition. Only then the partition gets delivery state,
 * so that clients cannot create state that no group will ever delete.
 */
public record AssignmentCheck(BrokerRequests brokers, ClusterImage image) {
    /** Returns the ids of the members with the partition. Fails with INVALID_REQUEST if there is none, or with an error of the coordinator. */
    CompletableFuture<List<String>> members(SharePartitionKey key) {
        int coordinator = CoordinatorLookup.coordinator(image, key.groupId());
        if (coordinator == PartitionImage.NO_LEADER) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
        return brokers.sendLatest(
                        coordinator,
                        new ShareGroupDescribeRequestData().setGroupIds(List.of(key.groupId())),
                        new ShareGroupDescribeResponseData())
                .thenApply(response -> result(response.groups().getFirst(), key));
    }

    private static List<String> result(DescribedGroup group, SharePartitionKey key) {
        Errors error = Errors.forCode(group.errorCode());
        if (error != Errors.GROUP_ID_NOT_FOUND) {
            error.maybeThrow();
        }
        List<String> members = group.members().stream()
                .filter(member -> member.assignment().topicPartitions().stream()
                        .anyMatch(topic -> topic.topicId().equals(key.topicId())
                                && topic.partitions().contains(key.partition())))
                .map(ShareGroupDescribeResponseData.Member::memberId)
                .toList();
        if (members.isEmpty()) {
            throw Errors.INVALID_REQUEST.exception();
        }
        return members;
    }
}
