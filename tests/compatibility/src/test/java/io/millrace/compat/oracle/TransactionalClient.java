package io.millrace.compat.oracle;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** A transactional producer that builds and sends single requests. Its transactional id is unique to the scenario. */
final class TransactionalClient {
    static final int TIMEOUT_MS = 60_000;

    private final Exchange exchange;
    private final String id;
    private long producerId = -1;
    private short epoch = -1;

    TransactionalClient(Exchange exchange, String suffix) {
        this.exchange = exchange;
        this.id = exchange.name(suffix);
    }

    String id() {
        return id;
    }

    long producerId() {
        return producerId;
    }

    short epoch() {
        return epoch;
    }

    /** Returns a client that has a producer id. */
    static TransactionalClient initialized(Exchange exchange) throws IOException {
        return new TransactionalClient(exchange, "t").initProducerId(TIMEOUT_MS);
    }

    /** Returns a client with an open transaction that contains partition 0 of the topic. */
    static TransactionalClient inTransaction(Exchange exchange, String topic) throws IOException {
        var client = initialized(exchange);
        client.addPartition(topic);
        return client;
    }

    /** Gets a producer id and epoch. Retries while the coordinator completes an earlier transaction. */
    TransactionalClient initProducerId(int timeoutMs) throws IOException {
        var answer = exchange.sendUntil(
                ApiKeys.INIT_PRODUCER_ID,
                initRequest().setTransactionTimeoutMs(timeoutMs),
                InitProducerIdResponseData.class,
                r -> r.errorCode() == 0);
        producerId = answer.producerId();
        epoch = answer.producerEpoch();
        return this;
    }

    /** Adds partition 0 of the topic to the transaction. */
    void addPartition(String topic) throws IOException {
        exchange.sendUntil(
                ApiKeys.ADD_PARTITIONS_TO_TXN,
                addPartitionsRequest(ApiKeys.ADD_PARTITIONS_TO_TXN.latestVersion(), false, topic, 0),
                AddPartitionsToTxnResponseData.class,
                r -> r.resultsByTransaction().stream()
                        .flatMap(each -> each.topicResults().stream())
                        .flatMap(each -> each.resultsByPartition().stream())
                        .allMatch(each -> each.partitionErrorCode() == 0));
    }

    /**
     * Ends the transaction as in transactions version 2: the client continues with the id and epoch of the response.
     */
    void end(boolean committed) throws IOException {
        var answer = exchange.sendUntil(
                ApiKeys.END_TXN, endRequest(committed), EndTxnResponseData.class, r -> r.errorCode() == 0);
        producerId = answer.producerId();
        epoch = answer.producerEpoch();
        awaitMarkers();
    }

    InitProducerIdRequestData initRequest() {
        return new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(TIMEOUT_MS);
    }

    /** Returns the request of a client that keeps its producer id and increases its epoch after an error (KIP-360). */
    InitProducerIdRequestData recoveryRequest() {
        return initRequest().setProducerId(producerId).setProducerEpoch(epoch);
    }

    AddPartitionsToTxnRequestData addPartitionsRequest(
            int version, boolean verifyOnly, String topic, Integer... partitions) {
        return addPartitionsRequest(version, verifyOnly, topics(topic, partitions));
    }

    AddPartitionsToTxnRequestData addPartitionsRequest(
            int version, boolean verifyOnly, AddPartitionsToTxnTopicCollection topics) {
        if (version < 4) {
            return new AddPartitionsToTxnRequestData()
                    .setV3AndBelowTransactionalId(id)
                    .setV3AndBelowProducerId(producerId)
                    .setV3AndBelowProducerEpoch(epoch)
                    .setV3AndBelowTopics(topics);
        }
        var transaction = new AddPartitionsToTxnTransaction()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setVerifyOnly(verifyOnly)
                .setTopics(topics);
        return new AddPartitionsToTxnRequestData()
                .setTransactions(new AddPartitionsToTxnTransactionCollection(
                        List.of(transaction).iterator()));
    }

    static AddPartitionsToTxnTopicCollection topics(String topic, Integer... partitions) {
        var asked = new AddPartitionsToTxnTopic().setName(topic).setPartitions(Arrays.asList(partitions));
        return new AddPartitionsToTxnTopicCollection(List.of(asked).iterator());
    }

    AddOffsetsToTxnRequestData addOffsetsRequest(String group) {
        return new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setGroupId(group);
    }

    EndTxnRequestData endRequest(boolean committed) {
        return new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setCommitted(committed);
    }

    /** Returns a client with the current producer id and epoch, which do not change when this client's do. */
    TransactionalClient copy() {
        var copy = new TransactionalClient(exchange, "t");
        copy.producerId = producerId;
        copy.epoch = epoch;
        return copy;
    }

    /** Returns a copy whose epoch is higher or lower than the one that the coordinator assigned. */
    TransactionalClient withEpochPlus(int difference) {
        var copy = copy();
        copy.epoch = (short) (epoch + difference);
        return copy;
    }

    /** Returns a copy with a producer id that the coordinator has not assigned to it. */
    TransactionalClient withProducerId(long other) {
        var copy = copy();
        copy.producerId = other;
        return copy;
    }

    /** Waits until the coordinator has written the markers of an ended transaction. */
    void awaitMarkers() throws IOException {
        exchange.sendUntil(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)),
                DescribeTransactionsResponseData.class,
                r -> !r.transactionStates().getFirst().transactionState().startsWith("Prepare"));
    }

    /** Waits until the coordinator has aborted the transaction because of its timeout. */
    void awaitAborted() throws IOException {
        exchange.sendUntil(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)),
                DescribeTransactionsResponseData.class,
                r -> r.transactionStates().getFirst().transactionState().equals("CompleteAbort"));
    }

    /** Records the coordinator's description of the transactional id, without timestamps. */
    void recordState() throws IOException {
        awaitMarkers();
        var answer = (DescribeTransactionsResponseData) exchange.sendUnrecorded(
                ApiKeys.DESCRIBE_TRANSACTIONS, new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)));
        var state = answer.transactionStates().getFirst();
        exchange.transcript()
                .addObject()
                .put("error", state.errorCode())
                .put("state", state.transactionState())
                .put("timeoutMs", state.transactionTimeoutMs())
                .put("begun", state.transactionStartTimeMs() > 0)
                .put("producerId", state.producerId())
                .put("epoch", state.producerEpoch())
                .put("partitions", partitions(state));
    }

    private static String partitions(DescribeTransactionsResponseData.TransactionState state) {
        return state.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> topic.topic() + "-" + index))
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
