package io.millrace.simulation.client;

import io.millrace.simulation.check.ProducerIdentity;
import io.millrace.simulation.check.SimulatedRecords;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * A transactional producer. It sends each request again until it succeeds or fails with a fatal error, for example because another producer
 * has taken over the transactional id.
 */
final class ExactlyOnceProducer {
    private static final int TRANSACTION_TIMEOUT_MS = 3_000;
    private static final int TIMEOUT_MS = 1_000;
    private static final short ACKS_ALL = -1;

    /** Errors after which the same broker is asked again. */
    private static final Set<Errors> RETRIABLE =
            Set.of(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.CONCURRENT_TRANSACTIONS, Errors.UNSTABLE_OFFSET_COMMIT);

    /** Errors after which the leader or coordinator is looked up again. */
    private static final Set<Errors> RETRIABLE_AFTER_LOOKUP = Set.of(
            Errors.NETWORK_EXCEPTION,
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.NOT_COORDINATOR,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR);

    private final Client client;
    private final String id;
    private final boolean addsPartitionsImplicitly;
    private final Consumer<Errors> onFatalError;
    private final CoordinatorLookup transactionCoordinator;
    private final CoordinatorLookup groupCoordinator;
    private final Map<Integer, Integer> sequences = new HashMap<>();
    private ProducerIdentity identity = new ProducerIdentity(-1, (short) -1);
    private boolean ended;

    /** A request with the handler of its successful response. */
    private record Request<T extends ApiMessage>(
            BrokerLookup receiver,
            ApiKeys key,
            int version,
            ApiMessage body,
            Class<T> responseType,
            Function<T, Short> errorCode,
            Consumer<T> onSuccess) {}

    /**
     * @param id the transactional id, and the group whose offsets are committed
     * @param addsPartitionsImplicitly whether writing to a partition adds it to the transaction (transactions version 2, KIP-890), or an
     *     AddPartitionsToTxn request
     * @param onFatalError called when this producer can no longer be used
     */
    ExactlyOnceProducer(Client client, String id, boolean addsPartitionsImplicitly, Consumer<Errors> onFatalError) {
        this.client = client;
        this.id = id;
        this.addsPartitionsImplicitly = addsPartitionsImplicitly;
        this.onFatalError = onFatalError;
        transactionCoordinator = new CoordinatorLookup(client, CoordinatorType.TRANSACTION, id);
        groupCoordinator = new CoordinatorLookup(client, CoordinatorType.GROUP, id);
    }

    ProducerIdentity identity() {
        return identity;
    }

    /** Ends without closing the transaction, as after a crash. Requests that were already sent may still take effect. */
    void stop() {
        ended = true;
    }

    private <T extends ApiMessage> void send(Request<T> request) {
        if (ended) {
            return;
        }
        int broker = request.receiver().broker();
        if (broker < 0) {
            later(() -> request.receiver().refresh(() -> send(request)));
            return;
        }
        client.send(broker, request.key(), request.version(), request.body(), received -> {
            Errors error = request.responseType().isInstance(received)
                    ? Errors.forCode(
                            request.errorCode().apply(request.responseType().cast(received)))
                    : Errors.NETWORK_EXCEPTION;
            if (!ended) {
                onResult(
                        request,
                        error,
                        () -> request.onSuccess().accept(request.responseType().cast(received)));
            }
        });
    }

    private void onResult(Request<?> request, Errors error, Runnable onSuccess) {
        if (error == Errors.NONE) {
            onSuccess.run();
        } else if (RETRIABLE.contains(error)) {
            later(() -> send(request));
        } else if (RETRIABLE_AFTER_LOOKUP.contains(error)) {
            later(() -> request.receiver().refresh(() -> send(request)));
        } else {
            client.cluster().trace().add("%s ends: %s has failed with %s", client.name(), request.key(), error);
            ended = true;
            onFatalError.accept(error);
        }
    }

    private void later(Runnable next) {
        long pause = client.process().timeline().between(20 * Timeline.MILLIS, 150 * Timeline.MILLIS);
        client.process().after(pause, next);
    }

    /** Initializes the producer, which fences earlier ones. */
    void init(Runnable next) {
        InitProducerIdRequestData request =
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS);
        send(new Request<>(
                transactionCoordinator,
                ApiKeys.INIT_PRODUCER_ID,
                5,
                request,
                InitProducerIdResponseData.class,
                InitProducerIdResponseData::errorCode,
                response -> {
                    setIdentity(response.producerId(), response.producerEpoch());
                    next.run();
                }));
    }

    private void setIdentity(long producerId, short epoch) {
        ProducerIdentity next = new ProducerIdentity(producerId, epoch);
        if (!next.equals(identity)) {
            identity = next;
            sequences.clear();
        }
    }

    /** Fetches the group's committed offset, after all pending transactions have ended. */
    void fetchOffset(LongConsumer next) {
        BooleanSupplier wasDeleted = client.watchDeletions();
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup().setGroupId(id);
        request.setTopics(List.of(
                new OffsetFetchRequestTopics().setName(WorkloadTopics.PLAIN).setPartitionIndexes(List.of(0))));
        send(new Request<>(
                groupCoordinator,
                ApiKeys.OFFSET_FETCH,
                8,
                new OffsetFetchRequestData().setGroups(List.of(request)).setRequireStable(true),
                OffsetFetchResponseData.class,
                response -> errorCode(response.groups().getFirst()),
                response -> {
                    if (wasDeleted.getAsBoolean()) {
                        client.process().after(100 * Timeline.MILLIS, () -> fetchOffset(next));
                    } else {
                        next.accept(Math.max(
                                0, partition(response.groups().getFirst()).committedOffset()));
                    }
                }));
    }

    private static short errorCode(OffsetFetchResponseGroup group) {
        return group.errorCode() != 0 ? group.errorCode() : partition(group).errorCode();
    }

    private static OffsetFetchResponsePartitions partition(OffsetFetchResponseGroup group) {
        return group.topics().getFirst().partitions().getFirst();
    }

    /** Adds partitions to the transaction before they are written to, if the protocol needs that. */
    void addPartitions(Set<Integer> partitions, Runnable next) {
        if (addsPartitionsImplicitly) {
            next.run();
            return;
        }
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(identity.producerId())
                .setV3AndBelowProducerEpoch(identity.epoch());
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(client.topic()).setPartitions(List.copyOf(partitions)));
        send(new Request<>(
                transactionCoordinator,
                ApiKeys.ADD_PARTITIONS_TO_TXN,
                3,
                request,
                AddPartitionsToTxnResponseData.class,
                ExactlyOnceProducer::errorCode,
                response -> next.run()));
    }

    private static short errorCode(AddPartitionsToTxnResponseData response) {
        return response.resultsByTopicV3AndBelow().stream()
                .flatMap(topic -> topic.resultsByPartition().stream())
                .map(result -> result.partitionErrorCode())
                .filter(error -> error != Errors.NONE.code() && error != Errors.OPERATION_NOT_ATTEMPTED.code())
                .findFirst()
                .orElse(Errors.NONE.code());
    }

    void write(int partition, List<String> values, Runnable next) {
        int sequence = sequences.merge(partition, values.size(), Integer::sum) - values.size();
        ProduceRequestData request = new ProduceRequestData()
                .setAcks(ACKS_ALL)
                .setTimeoutMs(TIMEOUT_MS)
                .setTransactionalId(id);
        TopicProduceData topic = new TopicProduceData().setName(client.topic());
        long nowMs = client.process().clock().nowMs();
        topic.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(SimulatedRecords.transactionalBatch(values, identity, sequence, nowMs)));
        request.topicData().add(topic);
        send(new Request<>(
                client.leaderLookup(partition),
                ApiKeys.PRODUCE,
                addsPartitionsImplicitly ? 12 : 11,
                request,
                ProduceResponseData.class,
                response -> response.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .getFirst()
                        .errorCode(),
                response -> next.run()));
    }

    /** Commits an offset of the group as part of the transaction. */
    void commitOffset(long offset, Runnable next) {
        if (addsPartitionsImplicitly) {
            sendOffset(offset, next);
            return;
        }
        AddOffsetsToTxnRequestData request = new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch())
                .setGroupId(id);
        send(new Request<>(
                transactionCoordinator,
                ApiKeys.ADD_OFFSETS_TO_TXN,
                4,
                request,
                AddOffsetsToTxnResponseData.class,
                AddOffsetsToTxnResponseData::errorCode,
                response -> sendOffset(offset, next)));
    }

    private void sendOffset(long offset, Runnable next) {
        TxnOffsetCommitRequestTopic topic = new TxnOffsetCommitRequestTopic()
                .setName(WorkloadTopics.PLAIN)
                .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(offset)));
        TxnOffsetCommitRequestData request = new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setGroupId(id)
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch())
                .setTopics(List.of(topic));
        send(new Request<>(
                groupCoordinator,
                ApiKeys.TXN_OFFSET_COMMIT,
                addsPartitionsImplicitly ? 5 : 4,
                request,
                TxnOffsetCommitResponseData.class,
                response -> response.topics().getFirst().partitions().getFirst().errorCode(),
                response -> next.run()));
    }

    void endTransaction(boolean commit, Runnable next) {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch())
                .setCommitted(commit);
        send(new Request<>(
                transactionCoordinator,
                ApiKeys.END_TXN,
                addsPartitionsImplicitly ? 5 : 4,
                request,
                EndTxnResponseData.class,
                EndTxnResponseData::errorCode,
                response -> {
                    if (addsPartitionsImplicitly) {
                        setIdentity(response.producerId(), response.producerEpoch());
                    }
                    next.run();
                }));
    }
}
