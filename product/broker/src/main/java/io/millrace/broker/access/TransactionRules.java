package io.millrace.broker.access;

import io.millrace.metadata.InternalTopics;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.resource.ResourceType;

/** Access rules of requests for producers, transactions and coordinators. */
final class TransactionRules {
    private static final short FIRST_ADD_VERSION_FOR_BROKERS = 4;
    private static final short FIRST_FIND_VERSION_WITH_SEVERAL_KEYS = 4;
    private static final int NO_NODE = -1;

    private TransactionRules() {}

    static void addTo(AccessRules rules) {
        rules.add(
                FindCoordinatorRequestData.class, FindCoordinatorResponseData.class, TransactionRules::findCoordinator);
        rules.add(InitProducerIdRequestData.class, InitProducerIdResponseData.class, TransactionRules::initProducerId);
        rules.add(
                AddPartitionsToTxnRequestData.class,
                AddPartitionsToTxnResponseData.class,
                TransactionRules::addPartitions);
        rules.add(AddOffsetsToTxnRequestData.class, AddOffsetsToTxnResponseData.class, (caller, request) -> {
            caller.requireTransaction(AclOperation.WRITE, request.transactionalId());
            caller.requireGroup(AclOperation.READ, request.groupId());
            return Restriction.none();
        });
        rules.add(EndTxnRequestData.class, EndTxnResponseData.class, (caller, request) -> {
            caller.requireTransaction(AclOperation.WRITE, request.transactionalId());
            return Restriction.none();
        });
        rules.add(TxnOffsetCommitRequestData.class, TxnOffsetCommitResponseData.class, TransactionRules::commitOffsets);
        rules.add(WriteTxnMarkersRequestData.class, WriteTxnMarkersResponseData.class, (caller, request) -> {
            if (!caller.access().allowsOnCluster(AclOperation.ALTER)) {
                caller.access().requireOnCluster(AclOperation.CLUSTER_ACTION);
            }
            return Restriction.none();
        });
        rules.add(
                DescribeTransactionsRequestData.class,
                DescribeTransactionsResponseData.class,
                TransactionRules::describe);
        rules.add(
                ListTransactionsRequestData.class,
                ListTransactionsResponseData.class,
                (caller, request) -> Restriction.complete(response ->
                        response.setTransactionStates(response.transactionStates().stream()
                                .filter(state ->
                                        caller.allowsTransaction(AclOperation.DESCRIBE, state.transactionalId()))
                                .toList())));
    }

    private static Restriction<FindCoordinatorResponseData> findCoordinator(
            Caller caller, FindCoordinatorRequestData request) {
        if (caller.version() < FIRST_FIND_VERSION_WITH_SEVERAL_KEYS) {
            Errors error = coordinatorError(caller, request.keyType(), request.key());
            if (error != Errors.NONE) {
                throw error.exception();
            }
            return Restriction.none();
        }
        List<String> allowed = new ArrayList<>();
        List<Coordinator> refused = new ArrayList<>();
        for (String key : request.coordinatorKeys()) {
            Errors error = coordinatorError(caller, request.keyType(), key);
            if (error == Errors.NONE) {
                allowed.add(key);
            } else {
                refused.add(new Coordinator()
                        .setKey(key)
                        .setErrorCode(error.code())
                        .setNodeId(NO_NODE)
                        .setHost("")
                        .setPort(NO_NODE));
            }
        }
        request.setCoordinatorKeys(allowed);
        return Restriction.complete(response -> refused.forEach(response.coordinators()::add));
    }

    /** Coordinators of share groups are for brokers only. */
    private static Errors coordinatorError(Caller caller, byte keyType, String key) {
        if (keyType == CoordinatorType.GROUP.id()) {
            return caller.permitsGroup(AclOperation.DESCRIBE, key) ? Errors.NONE : Errors.GROUP_AUTHORIZATION_FAILED;
        } else if (keyType == CoordinatorType.TRANSACTION.id()) {
            return caller.permitsTransaction(AclOperation.DESCRIBE, key)
                    ? Errors.NONE
                    : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        } else if (keyType == CoordinatorType.SHARE.id()) {
            caller.access().requireOnCluster(AclOperation.CLUSTER_ACTION);
        }
        return Errors.NONE;
    }

    /** An idempotent producer needs a topic to write to; the permission IDEMPOTENT_WRITE is older. */
    private static Restriction<InitProducerIdResponseData> initProducerId(
            Caller caller, InitProducerIdRequestData request) {
        String transactionalId = request.transactionalId();
        if (transactionalId != null) {
            caller.requireTransaction(AclOperation.WRITE, transactionalId);
            if (request.enable2Pc()) {
                caller.requireTransaction(AclOperation.TWO_PHASE_COMMIT, transactionalId);
            }
        } else if (!caller.access().allowsOnAny(AclOperation.WRITE, ResourceType.TOPIC)) {
            caller.access().requireOnCluster(AclOperation.IDEMPOTENT_WRITE);
        }
        return Restriction.none();
    }

    /** If one topic is refused, no partition is added. */
    private static Restriction<AddPartitionsToTxnResponseData> addPartitions(
            Caller caller, AddPartitionsToTxnRequestData request) {
        if (caller.version() >= FIRST_ADD_VERSION_FOR_BROKERS) {
            return Restriction.none();
        }
        caller.requireTransaction(AclOperation.WRITE, request.v3AndBelowTransactionalId());
        if (request.v3AndBelowTopics().stream().allMatch(topic -> mayWrite(caller, topic.name()))) {
            return Restriction.none();
        }
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        for (AddPartitionsToTxnTopic topic : request.v3AndBelowTopics()) {
            AddPartitionsToTxnTopicResult result = new AddPartitionsToTxnTopicResult().setName(topic.name());
            for (int index : topic.partitions()) {
                result.resultsByPartition()
                        .add(new AddPartitionsToTxnPartitionResult()
                                .setPartitionIndex(index)
                                .setPartitionErrorCode(additionError(caller, topic.name(), index)
                                        .code()));
            }
            response.resultsByTopicV3AndBelow().add(result);
        }
        return Restriction.answer(response);
    }

    private static boolean mayWrite(Caller caller, String topic) {
        return !InternalTopics.contains(caller.image(), topic) && caller.permitsTopic(AclOperation.WRITE, topic);
    }

    private static Errors additionError(Caller caller, String topic, int index) {
        if (!mayWrite(caller, topic)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return caller.image()
                        .topic(topic)
                        .filter(found -> found.hasPartition(index))
                        .isPresent()
                ? Errors.OPERATION_NOT_ATTEMPTED
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static Restriction<TxnOffsetCommitResponseData> commitOffsets(
            Caller caller, TxnOffsetCommitRequestData request) {
        caller.requireTransaction(AclOperation.WRITE, request.transactionalId());
        caller.requireGroup(AclOperation.READ, request.groupId());
        List<TxnOffsetCommitRequestTopic> allowed = new ArrayList<>(request.topics());
        List<TxnOffsetCommitRequestTopic> refused = caller.removeRefused(
                allowed, AclOperation.READ, topic -> caller.topicName(topic.name(), topic.topicId()));
        request.setTopics(allowed);
        return Restriction.complete(response -> {
            List<TxnOffsetCommitResponseTopic> topics = new ArrayList<>(response.topics());
            refused.forEach(topic -> topics.add(new TxnOffsetCommitResponseTopic()
                    .setName(topic.name())
                    .setTopicId(topic.topicId())
                    .setPartitions(topic.partitions().stream()
                            .map(partition -> new TxnOffsetCommitResponsePartition()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()))
                            .toList())));
            response.setTopics(topics);
        });
    }

    private static Restriction<DescribeTransactionsResponseData> describe(
            Caller caller, DescribeTransactionsRequestData request) {
        List<String> allowed = new ArrayList<>();
        List<TransactionState> refused = new ArrayList<>();
        for (String id : request.transactionalIds()) {
            if (caller.permitsTransaction(AclOperation.DESCRIBE, id)) {
                allowed.add(id);
            } else {
                refused.add(new TransactionState()
                        .setTransactionalId(id)
                        .setErrorCode(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code()));
            }
        }
        request.setTransactionalIds(allowed);
        return Restriction.complete(response -> {
            List<TransactionState> states = new ArrayList<>(response.transactionStates());
            states.forEach(state ->
                    state.topics().removeIf(topic -> !caller.allowsTopic(AclOperation.DESCRIBE, topic.topic())));
            states.addAll(refused);
            response.setTransactionStates(states);
        });
    }
}
