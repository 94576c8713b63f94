package io.millrace.broker.api.produce;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.produce.PendingProduce.Conversions;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.protocol.ProduceBatches;
import io.millrace.protocol.ProduceBatches.PartitionBatch;
import io.millrace.protocol.ProduceBatches.TopicBatches;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import io.millrace.replication.Replicas;
import io.millrace.replication.validation.SchemaValidator;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.admission.TaskShares;
import io.millrace.storage.LogAppend;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Produce, versions 3 to 13: idempotent and transactional producers (KIP-98), record errors (KIP-467), topic ids
 * (KIP-516, version 13), verification of transactions (KIP-890, versions 11 and 12), current leaders (KIP-951, version
 * 10). Also serves Millrace's {@link RecordImport}.
 */
public final class ProduceHandler implements ApiHandler<ProduceBatches> {
    /** More conversions would only take processors from the event loops. */
    private static final int CONVERSIONS_MAX = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final Conversions conversions = new Conversions(new TaskShares(), new Semaphore(CONVERSIONS_MAX, true));
    private final UnknownProducers unknownProducers =
            new UnknownProducers(Runtime.getRuntime().maxMemory() / 100);
    private final Replicas replicas;
    private final Supplier<ClusterImage> image;
    private final TransactionVerifier verifier;
    private final SchemaValidations schemas;
    private final StorageLimit storage;

    public ProduceHandler(
            Replicas replicas,
            Supplier<ClusterImage> image,
            TransactionVerifier verifier,
            SchemaValidator schemas,
            StorageLimit storage) {
        this.storage = storage;
        this.schemas = new SchemaValidations(schemas);
        this.replicas = replicas;
        this.image = image;
        this.verifier = verifier;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.PRODUCE;
    }

    @Override
    public Class<ProduceBatches> requestType() {
        return ProduceBatches.class;
    }

    @Override
    public CompletionStage<@Nullable ApiMessage> handle(RequestContext context, ProduceBatches request) {
        PendingWrite pending = request.acks() == RecordImport.ACKS
                ? new PendingImport(context, request, image)
                : new PendingProduce(context, request, image, conversions, verifier, schemas, unknownProducers);
        LogAppend.together(() -> append(context, pending, request));
        pending.allSubmitted();
        return pending;
    }

    private void append(RequestContext context, PendingWrite pending, ProduceBatches request) {
        Errors error = requestError(context.access(), request);
        for (TopicBatches topic : request.topics()) {
            pending.topic(topic);
            if (error == Errors.NONE) {
                append(context, pending, topic);
            } else {
                topic.partitions().forEach(data -> pending.reject(topic.name(), data.index(), error));
            }
        }
        String transactionalId = request.transactionalId();
        if (transactionalId != null) {
            verifier.askCoordinator(transactionalId);
        }
    }

    /** Returns the error that applies to all partitions, if there is one. */
    private static Errors requestError(ClientAccess access, ProduceBatches request) {
        if (request.acks() < -1 || request.acks() > 1) {
            return request.acks() == RecordImport.ACKS ? importError(access) : Errors.INVALID_REQUIRED_ACKS;
        }
        return transactionError(access, request);
    }

    /** An import can contain transaction markers and any timestamps, so it is for administrators only. */
    private static Errors importError(ClientAccess access) {
        return access.permits(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                ? Errors.NONE
                : Errors.CLUSTER_AUTHORIZATION_FAILED;
    }

    /** A transactional request must have a transactional id and a single producer. */
    private static Errors transactionError(ClientAccess access, ProduceBatches request) {
        long producerId = RecordBatch.NO_PRODUCER_ID;
        for (TopicBatches topic : request.topics()) {
            for (PartitionBatch data : topic.partitions()) {
                ByteBuffer records = data.records();
                if (records != null && TransactionalBatch.isTransactional(records)) {
                    long id = RecordBatchFormat.producerId(records, 0);
                    if (request.transactionalId() == null
                            || !access.permits(
                                    AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId())) {
                        return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
                    } else if (producerId != RecordBatch.NO_PRODUCER_ID && producerId != id) {
                        return Errors.INVALID_PRODUCER_ID_MAPPING;
                    }
                    producerId = id;
                }
            }
        }
        return Errors.NONE;
    }

    private void append(RequestContext context, PendingWrite pending, TopicBatches topic) {
        boolean byId = context.apiVersion() >= ProduceBatches.FIRST_VERSION_WITH_TOPIC_IDS;
        var topicReplicas = byId ? replicas.topic(topic.id()) : replicas.topic(topic.name());
        String name = topicReplicas == null ? topic.name() : topicReplicas.name();
        Errors error = Errors.NONE;
        if ((topicReplicas != null || !byId)
                && !context.access().permits(AclOperation.WRITE, ResourceType.TOPIC, name)) {
            error = Errors.TOPIC_AUTHORIZATION_FAILED;
        } else if (topicReplicas == null) {
            error = byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
        } else if (InternalTopics.isSchemas(topicReplicas.topicId()) || Topic.isInternal(topicReplicas.name())) {
            error = Errors.INVALID_TOPIC_EXCEPTION;
        }
        String full = topicReplicas == null ? null : storage.refusal(name);
        for (PartitionBatch data : topic.partitions()) {
            if (topicReplicas == null || error != Errors.NONE) {
                pending.reject(topic.name(), data.index(), error);
                continue;
            }
            var partition = topicReplicas.partition(data.index());
            if (partition == null) {
                pending.reject(topicReplicas.name(), data.index(), topicReplicas.missing(data.index()));
            } else if (full != null) {
                pending.rejectByPolicy(data.index(), full);
            } else {
                pending.append(partition, data, topicReplicas.electedNanos());
            }
        }
    }
}
