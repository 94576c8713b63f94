package io.millrace.broker.access;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Access rules of requests that create, change and delete topics. */
final class TopicRules {
    private static final short REFUSED = Errors.TOPIC_AUTHORIZATION_FAILED.code();
    private static final short FIRST_DELETE_VERSION_WITH_IDS = 6;
    private static final int HIDDEN = -1;

    private TopicRules() {}

    static void addTo(AccessRules rules) {
        MetadataRules.addTo(rules);
        rules.add(CreateTopicsRequestData.class, CreateTopicsResponseData.class, TopicRules::create);
        rules.add(DeleteTopicsRequestData.class, DeleteTopicsResponseData.class, TopicRules::delete);
        rules.add(CreatePartitionsRequestData.class, CreatePartitionsResponseData.class, TopicRules::createPartitions);
    }

    private static Restriction<CreateTopicsResponseData> create(Caller caller, CreateTopicsRequestData request) {
        List<CreatableTopic> refused = caller.access().allowsOnCluster(AclOperation.CREATE)
                ? List.of()
                : caller.removeRefused(request.topics(), AclOperation.CREATE, CreatableTopic::name);
        return Restriction.complete(response -> {
            response.topics().forEach(topic -> hideConfigs(caller, topic));
            refused.forEach(topic -> response.topics()
                    .add(new CreatableTopicResult()
                            .setName(topic.name())
                            .setErrorCode(REFUSED)
                            .setErrorMessage("Authorization failed.")));
        });
    }

    private static void hideConfigs(Caller caller, CreatableTopicResult topic) {
        if (topic.errorCode() == Errors.NONE.code()
                && !caller.allowsTopic(AclOperation.DESCRIBE_CONFIGS, topic.name())) {
            topic.setTopicConfigErrorCode(REFUSED)
                    .setNumPartitions(HIDDEN)
                    .setReplicationFactor((short) HIDDEN)
                    .setConfigs(List.of());
        }
    }

    private static Restriction<DeleteTopicsResponseData> delete(Caller caller, DeleteTopicsRequestData request) {
        if (caller.access().allowsOnCluster(AclOperation.DELETE)) {
            return Restriction.none();
        }
        List<DeletableTopicResult> refused = new ArrayList<>();
        if (caller.version() < FIRST_DELETE_VERSION_WITH_IDS) {
            List<String> allowed = new ArrayList<>(request.topicNames());
            allowed.removeIf(name -> refusesDeletion(caller, name, Uuid.ZERO_UUID, refused));
            request.setTopicNames(allowed);
        } else {
            List<DeleteTopicState> allowed = new ArrayList<>(request.topics());
            allowed.removeIf(topic ->
                    refusesDeletion(caller, caller.topicName(topic.name(), topic.topicId()), topic.topicId(), refused));
            request.setTopics(allowed);
        }
        return Restriction.complete(response -> refused.forEach(response.responses()::add));
    }

    /** A client that may describe the topic learns whether it exists, and the name of an id. */
    private static boolean refusesDeletion(
            Caller caller, @Nullable String name, Uuid id, List<DeletableTopicResult> refused) {
        if (name == null || caller.permitsTopic(AclOperation.DELETE, name)) {
            return false;
        }
        boolean isVisible = caller.allowsTopic(AclOperation.DESCRIBE, name);
        boolean byId = !id.equals(Uuid.ZERO_UUID);
        if (isVisible && caller.image().topic(name).isEmpty()) {
            return false;
        }
        refused.add(new DeletableTopicResult()
                .setName(byId && !isVisible ? null : name)
                .setTopicId(id)
                .setErrorCode(REFUSED)
                .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()));
        return true;
    }

    private static Restriction<CreatePartitionsResponseData> createPartitions(
            Caller caller, CreatePartitionsRequestData request) {
        List<CreatePartitionsTopic> refused =
                caller.removeRefused(request.topics(), AclOperation.ALTER, CreatePartitionsTopic::name);
        return Restriction.complete(response -> {
            List<CreatePartitionsTopicResult> results = new ArrayList<>(response.results());
            refused.forEach(topic -> results.add(new CreatePartitionsTopicResult()
                    .setName(topic.name())
                    .setErrorCode(REFUSED)
                    .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message())));
            response.setResults(results);
        });
    }
}
