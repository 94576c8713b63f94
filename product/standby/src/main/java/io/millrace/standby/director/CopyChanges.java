package io.millrace.standby.director;

import com.google.common.collect.Multimaps;
import io.millrace.broker.groups.CoordinatorLookup;
import io.millrace.client.AdminResponses;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.migration.cluster.PolicyWrites;
import io.millrace.migration.cluster.TopicChanges;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.standby.operation.PurgeCopyOperation;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Changes copied topics, policies and offsets with the identity of this broker, because no client may change them.
 *
 * @param local reaches the handlers of this broker without a connection
 * @param others reaches the other brokers
 */
public record CopyChanges(
        int brokerId, MetadataLog metadata, BrokerRequests local, BrokerRequests others, OperationClient operations)
        implements TopicChanges, PolicyWrites {
    private static final int TIMEOUT_MS = 10_000;

    /** The last version with the names of topics. */
    private static final short COMMIT_VERSION = 9;

    private static final short FIRST_VERSION = 0;

    /** The handler makes a copy that a broker creates read-only at once. */
    @Override
    public Uuid create(NewTopic topic) {
        var created = new CreateTopicsRequestData.CreatableTopic()
                .setName(topic.name())
                .setNumPartitions(topic.numPartitions())
                .setReplicationFactor(topic.replicationFactor());
        topic.configs()
                .forEach((key, value) -> created.configs()
                        .add(new CreateTopicsRequestData.CreatableTopicConfig()
                                .setName(key)
                                .setValue(value)));
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(created);
        var result = send(request, new CreateTopicsResponseData())
                .topics()
                .iterator()
                .next();
        require(result.errorCode(), result.errorMessage());
        return result.topicId();
    }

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
        AdminResponses.await(configure(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes));
    }

    @Override
    public KafkaFuture<Void> configure(ConfigResource resource, Collection<AlterConfigOp> edits) {
        var request = new IncrementalAlterConfigsRequest.Builder(List.of(resource), Map.of(resource, edits), false)
                .build()
                .data();
        return result(
                local.sendLatest(brokerId, request, new IncrementalAlterConfigsResponseData()),
                response -> response.responses().forEach(each -> require(each.errorCode(), each.errorMessage())));
    }

    @Override
    public Map<ClientQuotaEntity, KafkaFuture<Void>> alterQuotas(Collection<ClientQuotaAlteration> edits) {
        Map<ClientQuotaEntity, KafkaFutureImpl<Void>> results = new HashMap<>();
        edits.forEach(edit -> results.put(edit.entity(), new KafkaFutureImpl<>()));
        var request = new AlterClientQuotasRequest.Builder(edits, false).build().data();
        new AlterClientQuotasResponse(send(request, new AlterClientQuotasResponseData())).complete(results);
        return Map.copyOf(results);
    }

    @Override
    public void removeAcls(Collection<AclBinding> acls) {
        var request = new DeleteAclsRequestData()
                .setFilters(acls.stream()
                        .map(acl -> DeleteAclsRequest.deleteAclsFilter(acl.toFilter()))
                        .toList());
        send(request, new DeleteAclsResponseData())
                .filterResults()
                .forEach(each -> require(each.errorCode(), each.errorMessage()));
    }

    @Override
    public KafkaFuture<Void> commitOffsets(String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return result(
                toCoordinator(group, COMMIT_VERSION, commit(group, offsets), new OffsetCommitResponseData()),
                response -> response.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .forEach(each -> require(each.errorCode(), null)));
    }

    @Override
    public KafkaFuture<Void> setStartOffsets(String group, Map<TopicPartition, Long> offsets) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        Multimaps.index(offsets.entrySet(), each -> each.getKey().topic())
                .asMap()
                .forEach((topic, starts) -> request.topics()
                        .add(new AlterShareGroupOffsetsRequestTopic()
                                .setTopicName(topic)
                                .setPartitions(starts.stream()
                                        .map(each -> new AlterShareGroupOffsetsRequestPartition()
                                                .setPartitionIndex(each.getKey().partition())
                                                .setStartOffset(each.getValue()))
                                        .toList())));
        return result(
                toCoordinator(group, FIRST_VERSION, request, new AlterShareGroupOffsetsResponseData()), response -> {
                    require(response.errorCode(), response.errorMessage());
                    response.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(each -> require(each.errorCode(), each.errorMessage()));
                });
    }

    KafkaFuture<Void> deleteOffsets(String group, Collection<TopicPartition> partitions) {
        var request = new OffsetDeleteRequestData().setGroupId(group);
        Multimaps.index(partitions, TopicPartition::topic)
                .asMap()
                .forEach((topic, ofTopic) -> request.topics()
                        .add(new OffsetDeleteRequestTopic()
                                .setName(topic)
                                .setPartitions(ofTopic.stream()
                                        .map(each ->
                                                new OffsetDeleteRequestPartition().setPartitionIndex(each.partition()))
                                        .toList())));
        return result(toCoordinator(group, FIRST_VERSION, request, new OffsetDeleteResponseData()), response -> {
            require(response.errorCode(), null);
            response.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(each -> require(each.errorCode(), null));
        });
    }

    KafkaFuture<Void> deleteStartOffsets(String group, Set<String> topics) {
        var request = new DeleteShareGroupOffsetsRequestData()
                .setGroupId(group)
                .setTopics(topics.stream()
                        .map(topic -> new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic))
                        .toList());
        return result(
                toCoordinator(group, FIRST_VERSION, request, new DeleteShareGroupOffsetsResponseData()), response -> {
                    require(response.errorCode(), response.errorMessage());
                    response.responses().forEach(each -> require(each.errorCode(), each.errorMessage()));
                });
    }

    KafkaFuture<Void> deleteGroup(String group) {
        var request = new DeleteGroupsRequestData().setGroupsNames(List.of(group));
        return result(
                toCoordinator(group, FIRST_VERSION, request, new DeleteGroupsResponseData()),
                response -> response.results().forEach(each -> require(each.errorCode(), null)));
    }

    /** The coordinators exist, because the saved cut is read before any group changes. */
    private <T extends ApiMessage> CompletableFuture<T> toCoordinator(
            String group, short version, ApiMessage request, T response) {
        int coordinator = CoordinatorLookup.coordinator(metadata.image(), group);
        return coordinator == PartitionImage.NO_LEADER
                ? CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception())
                : (coordinator == brokerId ? local : others)
                        .send(coordinator, ApiKeys.forId(request.apiKey()), version, request, response);
    }

    private static OffsetCommitRequestData commit(String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<String, OffsetCommitRequestData.OffsetCommitRequestTopic> topics = new HashMap<>();
        offsets.forEach((partition, offset) -> topics.computeIfAbsent(
                        partition.topic(), name -> new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(name))
                .partitions()
                .add(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                        .setPartitionIndex(partition.partition())
                        .setCommittedOffset(offset.offset())
                        .setCommittedLeaderEpoch(offset.leaderEpoch().orElse(RecordBatch.NO_PARTITION_LEADER_EPOCH))
                        .setCommittedMetadata(offset.metadata())));
        return new OffsetCommitRequestData().setGroupId(group).setTopics(List.copyOf(topics.values()));
    }

    /** A request without a response can be repeated. */
    private static <T> KafkaFuture<Void> result(CompletableFuture<T> sent, Consumer<T> check) {
        var result = new KafkaFutureImpl<Void>();
        var _ = sent.thenAccept(check).whenComplete((_, failure) -> {
            if (failure == null) {
                result.complete(null);
            } else {
                Throwable cause = Errors.maybeUnwrapException(failure);
                result.completeExceptionally(
                        cause instanceof ApiException
                                ? cause
                                : new NetworkException("A broker of this cluster does not answer: " + cause, cause));
            }
        });
        return result;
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
        return local.sendLatest(brokerId, request, response).join();
    }

    private static void require(short error, @Nullable String message) {
        if (error != Errors.NONE.code()) {
            throw Errors.forCode(error).exception(message);
        }
    }
}
