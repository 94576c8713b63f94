package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_PRODUCERS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_TRANSACTIONS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequestCollection;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/**
 * Requests of programs that look for the open transactions of an earlier run, such as Flink's exactly-once sink:
 * DescribeProducers, ListTransactions and repeated EndTxn requests.
 */
final class TransactionViewScenarios {
    private static final List<String> STATES = List.of(
            "Empty",
            "Ongoing",
            "PrepareCommit",
            "PrepareAbort",
            "CompleteCommit",
            "CompleteAbort",
            "Dead",
            "PrepareEpochFence");

    private TransactionViewScenarios() {}

    static List<Scenario> all() {
        return List.of(
                Scenario.of(LIST_TRANSACTIONS, "in every state", TransactionViewScenarios::listEveryState),
                Scenario.of(DESCRIBE_PRODUCERS, "with and without a transaction", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    recordProducers(e, topic);
                    e.append(topic, 0, OracleBatches.plain(2));
                    recordProducers(e, topic);
                    for (boolean committed : List.of(true, false)) {
                        var client = new TransactionalClient(e, "t" + committed)
                                .initProducerId(TransactionalClient.TIMEOUT_MS);
                        appendOne(e, client, topic, 0);
                        appendOne(e, client, topic, 1);
                        recordProducers(e, topic);
                        client.end(committed);
                        recordProducers(e, topic);
                        client.initProducerId(TransactionalClient.TIMEOUT_MS);
                        recordProducers(e, topic);
                        appendOne(e, client, topic, 0);
                        recordProducers(e, topic);
                        client.initProducerId(TransactionalClient.TIMEOUT_MS);
                        recordProducers(e, topic);
                    }
                    recordProducers(e, e.name("none"));
                }),
                Scenario.of(DESCRIBE_PRODUCERS, "partition without records", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    var client = TransactionalClient.inTransaction(e, topic);
                    recordProducers(e, topic);
                    client.end(true);
                    recordProducers(e, topic);
                }),
                Scenario.of(END_TXN, "repeated after the id was initialized again", e -> {
                    var topic = e.createTopic("t");
                    var client = TransactionalClient.initialized(e);
                    appendOne(e, client, topic, 0);
                    var before = client.copy();
                    e.send(before.endRequest(true));
                    client.recordState();
                    e.send(before.endRequest(true));
                    client.recordState();
                    client.initProducerId(TransactionalClient.TIMEOUT_MS);
                    e.send(before.endRequest(true));
                    client.recordState();
                    appendOne(e, client, topic, 0);
                    e.send(before.endRequest(true));
                    client.recordState();
                    client.initProducerId(TransactionalClient.TIMEOUT_MS);
                    e.send(before.endRequest(true));
                    client.recordState();
                }));
    }

    private static void listEveryState(Exchange e) throws IOException {
        var topic = e.createTopic("t");
        var ids = new ArrayList<Long>();
        for (var name : List.of("empty", "open", "committed", "aborted", "back", "fenced")) {
            var client = new TransactionalClient(e, name).initProducerId(TransactionalClient.TIMEOUT_MS);
            if (!name.equals("empty")) {
                appendOne(e, client, topic, 0);
            }
            if (List.of("committed", "aborted", "back").contains(name)) {
                client.end(!name.equals("aborted"));
            }
            if (List.of("back", "fenced").contains(name)) {
                client.initProducerId(TransactionalClient.TIMEOUT_MS);
            }
            client.recordState();
            ids.add(client.producerId());
        }
        list(e, new ListTransactionsRequestData());
        for (var state : STATES) {
            list(e, new ListTransactionsRequestData().setStateFilters(List.of(state)));
        }
        for (var id : ids) {
            list(e, new ListTransactionsRequestData().setProducerIdFilters(List.of(id)));
        }
        list(e, new ListTransactionsRequestData().setProducerIdFilters(ids).setStateFilters(List.of("Ongoing")));
        if (e.atLeast(1)) {
            list(e, new ListTransactionsRequestData().setDurationFilter(0));
            list(e, new ListTransactionsRequestData().setDurationFilter(600_000));
        }
    }

    private static void list(Exchange e, ListTransactionsRequestData request) throws IOException {
        e.sendAndRecordOwn(
                request,
                ListTransactionsResponseData.class,
                r -> r.transactionStates().removeIf(each -> !e.owns(each.transactionalId())));
    }

    private static void appendOne(Exchange e, TransactionalClient client, String topic, int partition)
            throws IOException {
        e.append(topic, partition, client.id(), OracleBatches.transactional(client.producerId(), client.epoch(), 0));
    }

    /** Records the active producers without the timestamps of their last records. */
    private static void recordProducers(Exchange e, String topic) throws IOException {
        var asked = new TopicRequest().setName(topic).setPartitionIndexes(List.of(0, 1, 7));
        e.sendAndRecordOwn(
                new DescribeProducersRequestData()
                        .setTopics(new TopicRequestCollection(List.of(asked).iterator())),
                DescribeProducersResponseData.class,
                r -> r.topics().stream()
                        .flatMap(each -> each.partitions().stream())
                        .flatMap(each -> each.activeProducers().stream())
                        .forEach(each -> each.setLastTimestamp(Long.signum(each.lastTimestamp()))));
    }
}
