package io.millrace.queues.handlers;

import io.millrace.broker.api.CurrentLeaders;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.ClusterImage;
import io.millrace.queues.share.AcquiredRecords;
import io.millrace.storage.LogSlice;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Collects the results of one ShareFetch request. The response contains only partitions with records, errors or
 * acknowledgements. Used by one thread at a time.
 */
final class ShareFetchResponse {
    private final ClusterImage image;
    private final CurrentLeaders leaders;
    private final Map<SharePartitionKey, PartitionData> results = new LinkedHashMap<>();
    private boolean urgent;

    ShareFetchResponse(ClusterImage image, String listenerName) {
        this.image = image;
        this.leaders = new CurrentLeaders(image, listenerName);
    }

    private PartitionData result(SharePartitionKey key) {
        return results.computeIfAbsent(
                key, _ -> new PartitionData().setPartitionIndex(key.partition()).setRecords(LogSlice.empty()));
    }

    void acknowledged(SharePartitionKey key, Errors error) {
        urgent = true;
        PartitionData result =
                result(key).setAcknowledgeErrorCode(error.code()).setAcknowledgeErrorMessage(error.message());
        setLeader(key, error, result);
    }

    void failed(SharePartitionKey key, Errors error) {
        // As with other fetches, an unknown topic does not end the wait for the other partitions.
        urgent |= error == Errors.NOT_LEADER_OR_FOLLOWER;
        PartitionData result = result(key).setErrorCode(error.code()).setErrorMessage(error.message());
        setLeader(key, error, result);
    }

    private void setLeader(SharePartitionKey key, Errors error, PartitionData result) {
        if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
            CurrentLeaders.Leader leader =
                    leaders.leader(image.topicNames().getOrDefault(key.topicId(), ""), key.partition());
            result.setCurrentLeader(
                    new LeaderIdAndEpoch().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch()));
        }
    }

    /** Replaces an error from before the wait of the fetch, for which the client would ignore the records. */
    void acquired(SharePartitionKey key, AcquiredRecords acquired) {
        result(key)
                .setErrorCode(Errors.NONE.code())
                .setErrorMessage(null)
                .setRecords(acquired.records())
                .setAcquiredRecords(acquired.ranges().stream()
                        .map(range -> new ShareFetchResponseData.AcquiredRecords()
                                .setFirstOffset(range.firstOffset())
                                .setLastOffset(range.lastOffset())
                                .setDeliveryCount((short) range.deliveryCount()))
                        .toList());
    }

    /** Whether the client should get the response even without records. */
    boolean isUrgent() {
        return urgent;
    }

    ShareFetchResponseData build(int lockMs) {
        ShareFetchResponseData response = new ShareFetchResponseData().setAcquisitionLockTimeoutMs(lockMs);
        results.forEach((key, result) -> {
            ShareFetchableTopicResponse topic = response.responses().find(key.topicId());
            if (topic == null) {
                topic = new ShareFetchableTopicResponse().setTopicId(key.topicId());
                response.responses().add(topic);
            }
            topic.partitions().add(result);
        });
        leaders.nodes()
                .forEach(node -> response.nodeEndpoints()
                        .add(new NodeEndpoint()
                                .setNodeId(node.id())
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack())));
        return response;
    }
}
