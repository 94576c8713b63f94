package io.millrace.broker.api;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The current leaders of partitions that a client requested from the wrong broker, and the endpoints of these leaders
 * (KIP-951). Collected for one response; not thread-safe.
 */
public final class CurrentLeaders {
    private final ClusterImage image;
    private final String listenerName;
    private final Map<Integer, Node> nodes = new LinkedHashMap<>();

    public CurrentLeaders(ClusterImage image, String listenerName) {
        this.image = image;
        this.listenerName = listenerName;
    }

    public record Leader(int id, int epoch) {
        static final Leader UNKNOWN = new Leader(PartitionImage.NO_LEADER, -1);
    }

    /** A broker with its endpoint for clients of this listener. */
    public record Node(
            int id, String host, int port, @Nullable String rack) {}

    /** Returns the leader of a partition, and adds its endpoint to {@link #nodes}. */
    public Leader leader(String topicName, int index) {
        TopicImage topic = image.topics().get(topicName);
        if (topic == null || index < 0 || index >= topic.partitions().size()) {
            return Leader.UNKNOWN;
        }
        PartitionImage partition = topic.partitions().get(index);
        BrokerRegistration broker = image.brokers().get(partition.leader());
        if (broker != null) {
            broker.endpoints().stream()
                    .filter(endpoint -> endpoint.listener().equals(listenerName))
                    .findFirst()
                    .ifPresent(endpoint -> nodes.put(broker.id(), node(broker, endpoint)));
        }
        return new Leader(partition.leader(), partition.leaderEpoch());
    }

    private static Node node(BrokerRegistration broker, Endpoint endpoint) {
        return new Node(broker.id(), endpoint.host(), endpoint.port(), broker.rack());
    }

    public Iterable<Node> nodes() {
        return nodes.values();
    }

    /** Adds the current leader to each partition whose error says that this broker does not lead it. */
    public void addTo(FetchResponseData response) {
        for (var topic : response.responses()) {
            String name =
                    topic.topic().isEmpty() ? image.topicNames().getOrDefault(topic.topicId(), "") : topic.topic();
            for (PartitionData partition : topic.partitions()) {
                if (partition.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()
                        || partition.errorCode() == Errors.FENCED_LEADER_EPOCH.code()) {
                    Leader leader = leader(name, partition.partitionIndex());
                    partition.setCurrentLeader(
                            new LeaderIdAndEpoch().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch()));
                }
            }
        }
        nodes().forEach(node -> response.nodeEndpoints()
                .add(new NodeEndpoint()
                        .setNodeId(node.id())
                        .setHost(node.host())
                        .setPort(node.port())
                        .setRack(node.rack())));
    }
}
