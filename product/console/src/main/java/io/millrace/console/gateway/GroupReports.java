package io.millrace.console.gateway;

import io.millrace.broker.api.Await;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.console.view.ConsoleView.Groups;
import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.GroupPosition;
import io.millrace.insight.lag.GroupPositionReader;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads groups, their positions and their lag from all coordinators, and leaves out what a user may not describe. It asks as the broker:
 * Kafka's requests refuse a whole group if one of its topics is hidden.
 */
record GroupReports(ConsoleSources sources, ClientAccess access) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupReports.class);

    Groups read(Predicate<String> ids) {
        ClusterImage image = sources.metadata().image();
        Groups all = new Groups(new ArrayList<>(), new HashMap<>(), downCoordinators(image));
        for (BrokerRegistration broker : image.brokers().values()) {
            try {
                if (!broker.fenced()) {
                    add(broker.id(), ids, all);
                }
            } catch (IOException e) {
                LOG.debug("Broker {} does not report its groups", broker.id(), e);
                all.missingBrokers().add(broker.id());
            }
        }
        removeHidden(all.positions());
        return all;
    }

    /** Finds the brokers that are down and whose groups no other broker has taken over. */
    private static Set<Integer> downCoordinators(ClusterImage image) {
        return image.topic(Topic.GROUP_METADATA_TOPIC_NAME).stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> !partition.hasLeader())
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void add(int broker, Predicate<String> ids, Groups all) throws IOException {
        var theirs = new GroupPositionReader(sources.activity().requests(), broker, sources.metadata()::image)
                .list(ids.and(id -> sees(ResourceType.GROUP, id)));
        theirs.groups()
                .forEach(group -> all.listed()
                        .add(new Group(
                                group.groupId(), group.groupState(), group.groupType(), group.protocolType(), broker)));
        all.positions().putAll(theirs.positions());
        if (!theirs.isComplete()) {
            all.missingBrokers().add(broker);
        }
    }

    Map<String, List<PartitionLag>> lags(Map<String, Map<TopicPartition, GroupPosition>> positions) {
        return sources.activity().consumerLag().of(removeHidden(positions), System.currentTimeMillis());
    }

    private Map<String, Map<TopicPartition, GroupPosition>> removeHidden(
            Map<String, Map<TopicPartition, GroupPosition>> positions) {
        positions.keySet().removeIf(group -> !sees(ResourceType.GROUP, group));
        positions.values().forEach(offsets -> offsets.keySet().removeIf(id -> !sees(ResourceType.TOPIC, id.topic())));
        return positions;
    }

    long stableOffset(int leader, TopicPartition id) throws IOException {
        var request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(id.topic())
                        .setPartitionIndexes(List.of(id.partition())));
        return send(leader, (short) 0, request, new DescribeProducersResponseData()).topics().stream()
                .flatMap(described -> described.partitions().stream())
                .flatMap(partition -> partition.activeProducers().stream())
                .mapToLong(producer -> producer.currentTxnStartOffset())
                .filter(offset -> offset >= 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    boolean sees(ResourceType type, String name) {
        return access.allows(AclOperation.DESCRIBE, type, name);
    }

    <T extends ApiMessage> T send(int broker, short version, ApiMessage request, T response) throws IOException {
        return Await.response(sources.activity()
                .requests()
                .send(broker, ApiKeys.forId(request.apiKey()), version, request, response));
    }
}
