package io.millrace.standby.director;

import io.millrace.migration.cluster.TopicChanges;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.standby.operation.PurgeCopyOperation;
import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Changes copies with the identity of this broker, because no client may change them.
 *
 * @param local reaches the handlers of this broker without a connection
 */
public record CopyChanges(int brokerId, BrokerRequests local, OperationClient operations) implements TopicChanges {
    private static final int TIMEOUT_MS = 10_000;

    @Override
    public void increasePartitions(String topic, int count) {
        var request = new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(topic)
                        .setCount(count)
                        .setAssignments(null));
        send(request, new CreatePartitionsResponseData())
                .results()
                .forEach(each -> require(each.errorCode(), each.errorMessage()));
    }

    @Override
    public void alterConfig(String topic, List<AlterConfigOp> changes) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic);
        changes.forEach(change -> resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(change.configEntry().name())
                        .setValue(change.configEntry().value())
                        .setConfigOperation(change.opType().id())));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        send(request, new IncrementalAlterConfigsResponseData())
                .responses()
                .forEach(each -> require(each.errorCode(), each.errorMessage()));
    }

    @Override
    public boolean ownsSettings() {
        return true;
    }

    /** The records stay while their leader does not answer, or has not been upgraded to a version with the operation. */
    @Override
    public boolean deleteRecords(TopicPartition partition, long offset) {
        try {
            operations.call(
                    PurgeCopyOperation.TYPE,
                    new PurgeCopyOperation.Request(partition.topic(), partition.partition(), offset));
            return true;
        } catch (BrokerNotAvailableException | UnsupportedVersionException _) {
            return false;
        }
    }

    private <T extends ApiMessage> T send(ApiMessage request, T response) {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        return local.send(brokerId, key, key.latestVersion(), request, response).join();
    }

    private static void require(short error, @Nullable String message) {
        if (error != Errors.NONE.code()) {
            throw Errors.forCode(error).exception(message);
        }
    }
}
