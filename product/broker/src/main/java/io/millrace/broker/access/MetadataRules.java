package io.millrace.broker.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Access rules of requests that describe topics and the cluster. A client that may not describe a topic does not learn whether it exists.
 */
final class MetadataRules {
    private static final short REFUSED = Errors.TOPIC_AUTHORIZATION_FAILED.code();

    private MetadataRules() {}

    static void addTo(AccessRules rules) {
        rules.add(MetadataRequestData.class, MetadataResponseData.class, MetadataRules::metadata);
        rules.add(
                DescribeTopicPartitionsRequestData.class,
                DescribeTopicPartitionsResponseData.class,
                MetadataRules::describePartitions);
        rules.add(
                DescribeClusterRequestData.class,
                DescribeClusterResponseData.class,
                (caller, request) -> Restriction.complete(response -> response.setClusterAuthorizedOperations(
                        caller.clusterOperations(response.clusterAuthorizedOperations()))));
    }

    private static Restriction<MetadataResponseData> metadata(Caller caller, MetadataRequestData request) {
        List<MetadataRequestTopic> requested = request.topics();
        if (requested == null || (requested.isEmpty() && caller.version() == 0)) {
            return Restriction.complete(response -> {
                response.topics().removeIf(topic -> !caller.allowsTopic(AclOperation.DESCRIBE, topic.name()));
                addOperations(caller, response);
            });
        }
        if (request.allowAutoTopicCreation() && !caller.autoCreateTopics().test(caller.image())) {
            // The key may be enabled before the handler reads it, and the permission to create is not checked below.
            request.setAllowAutoTopicCreation(false);
        }
        List<MetadataRequestTopic> allowed = new ArrayList<>();
        Map<Object, MetadataResponseTopic> refused = new LinkedHashMap<>();
        for (MetadataRequestTopic topic : requested) {
            String name = caller.topicName(topic.name(), topic.topicId());
            if (name == null) {
                allowed.add(topic);
            } else if (!caller.permitsTopic(AclOperation.DESCRIBE, name)) {
                boolean byId = !topic.topicId().equals(Uuid.ZERO_UUID);
                refused.put(
                        byId ? topic.topicId() : name,
                        new MetadataResponseTopic()
                                .setErrorCode(REFUSED)
                                .setName(byId ? null : name)
                                .setTopicId(topic.topicId()));
            } else if (wouldCreate(caller, request, name) && !mayCreate(caller, name)) {
                refused.put(
                        name,
                        new MetadataResponseTopic()
                                .setErrorCode(REFUSED)
                                .setName(name)
                                .setIsInternal(Topic.isInternal(name)));
            } else {
                allowed.add(topic);
            }
        }
        request.setTopics(allowed);
        return Restriction.complete(response -> {
            if (allowed.isEmpty()) {
                // In version 0, a request without topics is one for all topics.
                response.topics().clear();
            }
            addOperations(caller, response);
            refused.values().forEach(response.topics()::add);
        });
    }

    private static boolean wouldCreate(Caller caller, MetadataRequestData request, String name) {
        return request.allowAutoTopicCreation() && caller.image().topic(name).isEmpty();
    }

    private static boolean mayCreate(Caller caller, String name) {
        return caller.access().allowsOnCluster(AclOperation.CREATE) || caller.permitsTopic(AclOperation.CREATE, name);
    }

    private static void addOperations(Caller caller, MetadataResponseData response) {
        response.setClusterAuthorizedOperations(caller.clusterOperations(response.clusterAuthorizedOperations()));
        for (MetadataResponseTopic topic : response.topics()) {
            String name = topic.name();
            if (name != null) {
                topic.setTopicAuthorizedOperations(
                        caller.access().allowedOf(topic.topicAuthorizedOperations(), ResourceType.TOPIC, name));
            }
        }
    }

    private static Restriction<DescribeTopicPartitionsResponseData> describePartitions(
            Caller caller, DescribeTopicPartitionsRequestData request) {
        boolean all = request.topics().isEmpty();
        List<TopicRequest> topics = all
                ? caller.image().topics().keySet().stream()
                        .map(name -> new TopicRequest().setName(name))
                        .toList()
                : request.topics();
        List<TopicRequest> allowed = new ArrayList<>(topics);
        List<TopicRequest> refused = caller.removeRefused(allowed, AclOperation.DESCRIBE, TopicRequest::name);
        DescribeTopicPartitionsResponseData refusals = new DescribeTopicPartitionsResponseData();
        if (!all) {
            refused.forEach(topic -> refusals.topics()
                    .add(new DescribeTopicPartitionsResponseTopic()
                            .setName(topic.name())
                            .setErrorCode(REFUSED)));
        }
        if (allowed.isEmpty()) {
            return Restriction.answer(refusals);
        }
        request.setTopics(allowed);
        return Restriction.complete(response -> {
            for (DescribeTopicPartitionsResponseTopic topic : response.topics()) {
                topic.setTopicAuthorizedOperations(
                        caller.access().allowedOf(topic.topicAuthorizedOperations(), ResourceType.TOPIC, topic.name()));
            }
            refusals.topics().forEach(topic -> response.topics().add(topic.duplicate()));
        });
    }
}
