package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.allBrokers;
import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.report.AdminFacts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/** Asks the cluster whether a broker can be stopped, with requests that brokers of all versions answer. */
final class StopCheck {
    private StopCheck() {}

    /** @throws CliException if there is no such broker */
    static List<StopObstacle> obstacles(Admin admin, int brokerId) {
        Collection<Node> nodes = allBrokers(admin);
        if (nodes.stream().noneMatch(node -> node.id() == brokerId)) {
            throw ClusterLayout.brokerNotFound(brokerId);
        }
        QuorumInfo quorum = await(admin.describeMetadataQuorum().quorumInfo());
        if (quorum.leaderId() < 0) {
            return List.of(StopObstacle.noController());
        }
        List<StopObstacle> obstacles = new ArrayList<>(ofPartitions(admin, brokerId));
        StopObstacle.ofQuorum(
                        brokerId,
                        quorum.voters().stream()
                                .map(QuorumInfo.ReplicaState::replicaId)
                                .collect(Collectors.toSet()),
                        nodes.stream()
                                .filter(node -> !node.isFenced())
                                .map(Node::id)
                                .collect(Collectors.toSet()))
                .ifPresent(obstacles::add);
        return obstacles;
    }

    private static List<StopObstacle> ofPartitions(Admin admin, int brokerId) {
        List<TopicDescription> topics = ClusterDescription.topics(admin).stream()
                .filter(topic ->
                        topic.partitions().stream().anyMatch(partition -> StopObstacle.isInSync(brokerId, partition)))
                .toList();
        Map<ConfigResource, KafkaFuture<Config>> configs = admin.describeConfigs(
                        topics.stream().map(topic -> resource(topic.name())).toList())
                .values();
        return StopObstacle.ofPartitions(
                brokerId, topics, topic -> AdminFacts.minInSync(await(configs.get(resource(topic)))));
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }
}
