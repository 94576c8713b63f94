package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.metadata.controller.QuorumState.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.TopicData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * DescribeQuorum, versions 0 to 2 (KIP-595, 836, 853). Offsets are indexes in the log of the metadata quorum. A
 * stand-alone broker is its only voter and the leader in epoch 0; its offsets are versions of the cluster image.
 */
public record DescribeQuorumHandler(MetadataLog metadata, Supplier<CompletableFuture<QuorumState>> quorum)
        implements ApiHandler<DescribeQuorumRequestData> {
    private static final short FIRST_VERSION_WITH_DIRECTORIES = 2;

    @Override
    public Class<DescribeQuorumRequestData> requestType() {
        return DescribeQuorumRequestData.class;
    }

    @Override
    public CompletionStage<DescribeQuorumResponseData> handle(
            RequestContext context, DescribeQuorumRequestData request) {
        return isMetadataPartition(request)
                ? quorum.get().thenApply(state -> describe(state, context.apiVersion()))
                : CompletableFuture.completedFuture(unknownPartitions(request));
    }

    private static boolean isMetadataPartition(DescribeQuorumRequestData request) {
        if (request.topics().size() != 1) {
            return false;
        }
        TopicData topic = request.topics().getFirst();
        return topic.topicName().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                && topic.partitions().size() == 1
                && topic.partitions().getFirst().partitionIndex() == 0;
    }

    private DescribeQuorumResponseData describe(QuorumState state, short version) {
        long nowMs = System.currentTimeMillis();
        PartitionData partition = new PartitionData()
                .setPartitionIndex(0)
                .setLeaderId(state.leaderId())
                .setLeaderEpoch((int) state.term())
                .setHighWatermark(state.committed());
        ClusterImage image = metadata.image();
        DescribeQuorumResponseData response = new DescribeQuorumResponseData()
                .setTopics(List.of(new DescribeQuorumResponseData.TopicData()
                        .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(partition))));
        for (Member member : state.members()) {
            (member.votes() ? partition.currentVoters() : partition.observers())
                    .add(replica(member, state.committed(), nowMs, version));
            @Nullable BrokerRegistration broker = image.brokers().get(member.brokerId());
            if (broker != null && member.votes() && version >= FIRST_VERSION_WITH_DIRECTORIES) {
                response.nodes().add(node(broker));
            }
        }
        return response;
    }

    private static ReplicaState replica(Member member, long committed, long nowMs, short version) {
        long lastFetchMs = member.silentMs() < 0 ? -1 : nowMs - member.silentMs();
        return new ReplicaState()
                .setReplicaId(member.brokerId())
                .setReplicaDirectoryId(version >= FIRST_VERSION_WITH_DIRECTORIES ? member.directory() : Uuid.ZERO_UUID)
                .setLogEndOffset(member.end())
                .setLastFetchTimestamp(lastFetchMs)
                .setLastCaughtUpTimestamp(member.end() >= committed ? lastFetchMs : -1);
    }

    private static Node node(BrokerRegistration broker) {
        ListenerCollection listeners = new ListenerCollection();
        broker.endpoints()
                .forEach(endpoint -> listeners.add(new Listener()
                        .setName(endpoint.listener())
                        .setHost(endpoint.host())
                        .setPort(endpoint.port())));
        return new Node().setNodeId(broker.id()).setListeners(listeners);
    }

    private static DescribeQuorumResponseData unknownPartitions(DescribeQuorumRequestData request) {
        DescribeQuorumResponseData response = new DescribeQuorumResponseData();
        for (TopicData topic : request.topics()) {
            response.topics()
                    .add(new DescribeQuorumResponseData.TopicData()
                            .setTopicName(topic.topicName())
                            .setPartitions(topic.partitions().stream()
                                    .map(partition -> new PartitionData()
                                            .setPartitionIndex(partition.partitionIndex())
                                            .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                                            .setErrorMessage(Errors.UNKNOWN_TOPIC_OR_PARTITION.message()))
                                    .toList()));
        }
        return response;
    }
}
