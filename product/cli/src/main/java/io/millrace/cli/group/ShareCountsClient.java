package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClientOptions;
import io.millrace.protocol.ShareCountsField;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Asks the leaders of partitions for the {@link ShareCountsField} of a share group. Uses the network layer of Kafka's
 * clients, with the same TLS and login settings, because the admin client drops tagged fields that it does not know.
 */
final class ShareCountsClient implements AutoCloseable {
    private final Metrics metrics = new Metrics();
    private final NetworkClient network;
    private final int timeoutMs;
    private final Consumer<String> warnings;

    ShareCountsClient(ClientOptions options, Consumer<String> warnings) {
        var config = new AdminClientConfig(options.withUserProperties(options.connect()));
        this.timeoutMs = options.timeoutMs();
        this.warnings = warnings;
        this.network = ClientUtils.createNetworkClient(
                config,
                config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG),
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                metrics,
                "share-counts",
                new LogContext(),
                new ApiVersions(),
                Time.SYSTEM,
                1,
                timeoutMs,
                null,
                new ManualMetadataUpdater(),
                new DefaultHostResolver(),
                null,
                null);
    }

    /** Omits the partitions whose leader cannot be reached or does not know the field. */
    Map<TopicPartition, ShareCountsField> counts(Admin admin, String groupId, Set<TopicPartition> partitions) {
        Map<TopicPartition, ShareCountsField> counts = new HashMap<>();
        byLeader(admin, partitions).forEach((leader, topics) -> {
            var group = new DescribeShareGroupOffsetsRequestGroup()
                    .setGroupId(groupId)
                    .setTopics(topics);
            ShareCountsField.request(group);
            try {
                send(leader, group).groups().stream()
                        .flatMap(described -> described.topics().stream())
                        .forEach(topic -> add(topic, counts));
            } catch (IOException e) {
                warnings.accept("Cannot get the locked records from broker " + leader.id() + ": " + e.getMessage()
                        + " See: millrace cluster status");
            }
        });
        return counts;
    }

    private static void add(
            DescribeShareGroupOffsetsResponseTopic topic, Map<TopicPartition, ShareCountsField> counts) {
        for (var partition : topic.partitions()) {
            var key = new TopicPartition(topic.topicName(), partition.partitionIndex());
            ShareCountsField.read(partition).ifPresent(field -> counts.put(key, field));
        }
    }

    private static Map<Node, List<DescribeShareGroupOffsetsRequestTopic>> byLeader(
            Admin admin, Set<TopicPartition> partitions) {
        List<String> names =
                partitions.stream().map(TopicPartition::topic).distinct().toList();
        Map<Node, List<DescribeShareGroupOffsetsRequestTopic>> byLeader = new HashMap<>();
        for (TopicDescription topic :
                AdminCommand.await(admin.describeTopics(names).allTopicNames()).values()) {
            Map<Node, List<Integer>> led = topic.partitions().stream()
                    .filter(partition ->
                            partition.leader() != null && !partition.leader().isEmpty())
                    .collect(Collectors.groupingBy(
                            TopicPartitionInfo::leader,
                            Collectors.mapping(TopicPartitionInfo::partition, Collectors.toList())));
            led.forEach((leader, indexes) -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>())
                    .add(new DescribeShareGroupOffsetsRequestTopic()
                            .setTopicName(topic.name())
                            .setPartitions(indexes)));
        }
        return byLeader;
    }

    private DescribeShareGroupOffsetsResponseData send(Node broker, DescribeShareGroupOffsetsRequestGroup group)
            throws IOException {
        if (!NetworkClientUtils.awaitReady(network, broker, Time.SYSTEM, timeoutMs)) {
            throw new IOException("No connection within " + timeoutMs + " ms.");
        }
        var body = new DescribeShareGroupOffsetsRequest.Builder(
                new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group)));
        var request = network.newClientRequest(broker.idString(), body, Time.SYSTEM.milliseconds(), true);
        return (DescribeShareGroupOffsetsResponseData) NetworkClientUtils.sendAndReceive(network, request, Time.SYSTEM)
                .responseBody()
                .data();
    }

    @Override
    public void close() {
        network.close();
        metrics.close();
    }
}
