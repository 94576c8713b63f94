package io.millrace.broker.console;

import io.millrace.broker.lag.Await;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Creates, changes and deletes topics. */
record TopicEdits(ConsoleView view) {
    private static final int TIMEOUT_MS = 10_000;
    private static final short CREATE_VERSION = 7;
    private static final short DELETE_VERSION = 6;
    private static final short PARTITIONS_VERSION = 3;
    private static final short CONFIGS_VERSION = 1;

    JsonObject create(ConsoleRequest request) throws ConsoleException, IOException {
        CreatableTopic topic = new CreatableTopic()
                .setName(request.text("name").trim())
                .setNumPartitions((int) request.number("partitions", -1))
                .setReplicationFactor((short) -1);
        CreateTopicsResponseData response = send(
                ApiKeys.CREATE_TOPICS,
                CREATE_VERSION,
                new CreateTopicsRequestData()
                        .setTopics(new CreatableTopicCollection(List.of(topic).iterator()))
                        .setTimeoutMs(TIMEOUT_MS),
                new CreateTopicsResponseData());
        for (CreateTopicsResponseData.CreatableTopicResult result : response.topics()) {
            requireNoError(result.errorCode(), result.errorMessage());
        }
        return new JsonObject().put("name", topic.name());
    }

    JsonObject addPartitions(ConsoleRequest request) throws ConsoleException, IOException {
        CreatePartitionsTopic topic = new CreatePartitionsTopic()
                .setName(request.text("topic"))
                .setCount((int) request.number("partitions", -1))
                .setAssignments(null);
        CreatePartitionsResponseData response = send(
                ApiKeys.CREATE_PARTITIONS,
                PARTITIONS_VERSION,
                new CreatePartitionsRequestData()
                        .setTopics(new CreatePartitionsTopicCollection(
                                List.of(topic).iterator()))
                        .setTimeoutMs(TIMEOUT_MS),
                new CreatePartitionsResponseData());
        for (CreatePartitionsResponseData.CreatePartitionsTopicResult result : response.results()) {
            requireNoError(result.errorCode(), result.errorMessage());
        }
        return new JsonObject().put("name", topic.name());
    }

    /** Sets one key, or returns it to its default if the request has no value. */
    JsonObject configure(ConsoleRequest request) throws ConsoleException, IOException {
        Optional<String> value = request.find("value");
        AlterableConfig config = new AlterableConfig()
                .setName(request.text("key").trim())
                .setConfigOperation((value.isPresent() ? OpType.SET : OpType.DELETE).id())
                .setValue(value.orElse(null));
        AlterConfigsResource topic = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(request.text("topic"))
                .setConfigs(new AlterableConfigCollection(List.of(config).iterator()));
        IncrementalAlterConfigsResponseData response = send(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                CONFIGS_VERSION,
                new IncrementalAlterConfigsRequestData()
                        .setResources(new AlterConfigsResourceCollection(
                                List.of(topic).iterator())),
                new IncrementalAlterConfigsResponseData());
        for (IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse result : response.responses()) {
            requireNoError(result.errorCode(), result.errorMessage());
        }
        return new JsonObject().put("name", topic.resourceName());
    }

    JsonObject delete(ConsoleRequest request) throws ConsoleException, IOException {
        String name = request.text("topic");
        if (!request.text("confirm").equals(name)) {
            throw new ConsoleException("Enter the name of the topic to delete it");
        }
        DeleteTopicsResponseData response = send(
                ApiKeys.DELETE_TOPICS,
                DELETE_VERSION,
                new DeleteTopicsRequestData()
                        .setTopics(List.of(new DeleteTopicState().setName(name)))
                        .setTimeoutMs(TIMEOUT_MS),
                new DeleteTopicsResponseData());
        for (DeleteTopicsResponseData.DeletableTopicResult result : response.responses()) {
            requireNoError(result.errorCode(), result.errorMessage());
        }
        return new JsonObject().put("name", name);
    }

    private <T extends ApiMessage> T send(ApiKeys key, short version, ApiMessage request, T response)
            throws IOException {
        return Await.response(view.requests().send(view.brokerId(), key, version, request, response));
    }

    static void requireNoError(short code, @Nullable String message) throws ConsoleException {
        if (code != Errors.NONE.code()) {
            throw new ConsoleException(
                    message == null || message.isEmpty() ? Errors.forCode(code).message() : message);
        }
    }
}
