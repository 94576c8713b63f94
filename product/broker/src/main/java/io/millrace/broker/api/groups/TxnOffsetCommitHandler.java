package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.verification.TransactionSupport;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.broker.verification.TransactionalWrite;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.TransactionVerificationState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/**
 * TxnOffsetCommit, versions 0 to 6 (KIP-98, 447, 890, 1319): commits the offsets of a group together with the
 * producer's transaction. The group's partition of __consumer_offsets must be part of the transaction. From version 5
 * on the broker adds it, before that the client does.
 */
public record TxnOffsetCommitHandler(
        MetadataLog metadata, Replicas replicas, GroupCoordinator groups, TransactionVerifier verifier)
        implements ApiHandler<TxnOffsetCommitRequestData> {
    private static final short FIRST_VERSION_WITH_LOAD_IN_PROGRESS = 2;
    private static final short FIRST_VERSION_WITH_TOPIC_IDS = 6;

    @Override
    public Class<TxnOffsetCommitRequestData> requestType() {
        return TxnOffsetCommitRequestData.class;
    }

    @Override
    public CompletionStage<TxnOffsetCommitResponseData> handle(
            RequestContext context, TxnOffsetCommitRequestData request) {
        OffsetCommitRequestData offsets = toOffsetCommit(request);
        ResolvedOffsetCommit commit = new ResolvedOffsetCommit(
                metadata.image(), offsets, context.apiVersion() >= FIRST_VERSION_WITH_TOPIC_IDS, false);
        return commit.isEmpty()
                ? CompletableFuture.completedFuture(toResponse(commit.response()))
                : commit(context, request, offsets)
                        .thenApply(committed -> toResponse(commit.merge(forVersion(committed, context.apiVersion()))));
    }

    private CompletableFuture<OffsetCommitResponseData> commit(
            RequestContext context, TxnOffsetCommitRequestData request, OffsetCommitRequestData offsets) {
        if (request.groupId().isEmpty()) {
            return CompletableFuture.completedFuture(
                    OffsetCommitRequest.getErrorResponse(offsets, Errors.INVALID_GROUP_ID));
        }
        Partition partition =
                replicas.partition(Topic.GROUP_METADATA_TOPIC_NAME, groups.partitionFor(request.groupId()));
        if (partition == null) {
            return CompletableFuture.completedFuture(
                    OffsetCommitRequest.getErrorResponse(offsets, Errors.NOT_COORDINATOR));
        }
        OffsetWrite write = new OffsetWrite(context, request, offsets, partition);
        verifier.verify(write);
        return write.committed;
    }

    /** Replaces an error code that clients of the oldest versions take for a fatal one. */
    private static OffsetCommitResponseData forVersion(OffsetCommitResponseData response, short version) {
        if (version < FIRST_VERSION_WITH_LOAD_IN_PROGRESS) {
            response.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(partition -> partition.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                    .forEach(partition -> partition.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code()));
        }
        return response;
    }

    private static OffsetCommitRequestData toOffsetCommit(TxnOffsetCommitRequestData request) {
        return new OffsetCommitRequestData()
                .setGroupId(request.groupId())
                .setMemberId(request.memberId())
                .setGroupInstanceId(request.groupInstanceId())
                .setGenerationIdOrMemberEpoch(request.generationIdOrMemberEpoch())
                .setTopics(request.topics().stream()
                        .map(TxnOffsetCommitHandler::toOffsetCommit)
                        .toList());
    }

    private static OffsetCommitRequestTopic toOffsetCommit(TxnOffsetCommitRequestTopic topic) {
        List<OffsetCommitRequestPartition> partitions = topic.partitions().stream()
                .map(partition -> new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition.partitionIndex())
                        .setCommittedOffset(partition.committedOffset())
                        .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                        .setCommittedMetadata(partition.committedMetadata()))
                .toList();
        return new OffsetCommitRequestTopic()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(partitions);
    }

    private static TxnOffsetCommitResponseData toResponse(OffsetCommitResponseData committed) {
        return new TxnOffsetCommitResponseData()
                .setTopics(committed.topics().stream()
                        .map(TxnOffsetCommitHandler::toResponse)
                        .toList());
    }

    private static TxnOffsetCommitResponseTopic toResponse(OffsetCommitResponseTopic topic) {
        return new TxnOffsetCommitResponseTopic()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new TxnOffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(partition.errorCode()))
                        .toList());
    }

    /** The write of one request while its transaction is verified. */
    private final class OffsetWrite implements TransactionalWrite {
        private final RequestContext context;
        private final Producer producer;
        private final OffsetCommitRequestData offsets;
        private final Partition partition;
        private final CompletableFuture<OffsetCommitResponseData> committed = new CompletableFuture<>();

        OffsetWrite(
                RequestContext context,
                TxnOffsetCommitRequestData request,
                OffsetCommitRequestData offsets,
                Partition partition) {
            this.context = context;
            this.producer = new Producer(
                    request.transactionalId(),
                    request.producerId(),
                    request.producerEpoch(),
                    TransactionSupport.ofOffsetCommit(context.apiVersion()));
            this.offsets = offsets;
            this.partition = partition;
        }

        @Override
        public Partition partition() {
            return partition;
        }

        @Override
        public Producer producer() {
            return producer;
        }

        /** Coordinators write without sequence numbers. */
        @Override
        public int sequence() {
            return 0;
        }

        @Override
        public ScheduledExecutorService timer() {
            return context.eventLoop();
        }

        /** A planned switch may have begun during the verification, and would not wait for these offsets. */
        @Override
        public void proceed(TransactionVerificationState terms) {
            if (offsets.topics().stream()
                    .anyMatch(topic -> ReadOnly.refusesOffsets(metadata.image(), offsets.groupId(), topic.name()))) {
                reject(Errors.POLICY_VIOLATION);
                return;
            }
            var _ = groups.commitInTransaction(
                            ClientInfo.of(context),
                            new TransactionalProducer(producer.id(), producer.epoch(), terms.verification()),
                            offsets)
                    .whenComplete((response, failure) -> {
                        if (failure == null) {
                            committed.complete(response);
                        } else {
                            committed.completeExceptionally(failure);
                        }
                    });
        }

        @Override
        public void reject(Errors error) {
            Errors clientError = switch (error) {
                case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
                // The client retries with the same coordinator.
                case NETWORK_EXCEPTION -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
                default -> error;
            };
            committed.complete(OffsetCommitRequest.getErrorResponse(offsets, clientError));
        }
    }
}
