package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_TRANSACTIONS;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/** Requests to the transaction coordinator. */
final class TransactionScenarios {
    private TransactionScenarios() {}

    static List<Scenario> all() {
        return Stream.of(
                        coordinators(),
                        initializations(),
                        recoveries(),
                        partitions(),
                        wrongProducers(),
                        verifications(),
                        offsets(),
                        ends(),
                        descriptions())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> coordinators() {
        return List.of(Scenario.of(FIND_COORDINATOR, "of a transactional id", e -> {
                    var request = new FindCoordinatorRequestData().setKeyType((byte) 1);
                    e.send(e.atLeast(4) ? request.setCoordinatorKeys(List.of("a", "b")) : request.setKey("a"));
                })
                .since(1));
    }

    private static List<Scenario> initializations() {
        return List.of(
                Scenario.of(INIT_PRODUCER_ID, "transactional id, twice", e -> {
                    var client = new TransactionalClient(e, "t");
                    e.send(client.initRequest());
                    client.recordState();
                    e.send(client.initRequest().setTransactionTimeoutMs(1234));
                    client.recordState();
                }),
                initWithTimeout("timeout 0", r -> r.setTransactionTimeoutMs(0)),
                initWithTimeout("negative timeout", r -> r.setTransactionTimeoutMs(-1)),
                initWithTimeout("timeout above transaction.max.timeout.ms", r -> r.setTransactionTimeoutMs(900_001)),
                initWithTimeout("longest timeout", r -> r.setTransactionTimeoutMs(900_000)),
                Scenario.of(INIT_PRODUCER_ID, "while a transaction is open", e -> {
                    var client = TransactionalClient.inTransaction(e, e.createTopic("a"));
                    client.recordState();
                    e.send(client.initRequest());
                    client.recordState();
                    e.send(client.initRequest());
                    client.recordState();
                }),
                Scenario.of(INIT_PRODUCER_ID, "after a commit", e -> {
                    var client = TransactionalClient.inTransaction(e, e.createTopic("a"));
                    client.end(true);
                    e.send(client.initRequest());
                    client.recordState();
                }));
    }

    private static Scenario initWithTimeout(String name, UnaryOperator<InitProducerIdRequestData> change) {
        return Scenario.of(INIT_PRODUCER_ID, name, e -> {
            var client = new TransactionalClient(e, "t");
            e.send(change.apply(client.initRequest()));
            client.recordState();
        });
    }

    private static List<Scenario> recoveries() {
        return List.of(
                Scenario.of(INIT_PRODUCER_ID, "with producer id and epoch, repeated, then with the next epoch", e -> {
                            var client = TransactionalClient.initialized(e);
                            e.send(client.recoveryRequest());
                            e.send(client.recoveryRequest());
                            e.send(client.withEpochPlus(1).recoveryRequest());
                            e.send(client.recoveryRequest());
                            client.recordState();
                        })
                        .since(3),
                Scenario.of(INIT_PRODUCER_ID, "with an unknown producer id and epoch", e -> {
                            var client = new TransactionalClient(e, "t");
                            e.send(client.initRequest()
                                    .setProducerId(123_456_789)
                                    .setProducerEpoch((short) 7));
                            client.recordState();
                        })
                        .since(3),
                Scenario.of(INIT_PRODUCER_ID, "with a wrong producer id, a wrong epoch or only one of them", e -> {
                            var client = TransactionalClient.initialized(e);
                            e.send(client.withProducerId(123_456_789).recoveryRequest());
                            e.send(client.withEpochPlus(1).recoveryRequest());
                            e.send(client.recoveryRequest().setProducerEpoch((short) -1));
                            e.send(client.recoveryRequest().setProducerId(-1));
                            client.recordState();
                        })
                        .since(3),
                Scenario.of(INIT_PRODUCER_ID, "with producer id and epoch while a transaction is open", e -> {
                            var client = TransactionalClient.inTransaction(e, e.createTopic("a"));
                            e.send(client.recoveryRequest());
                            client.recordState();
                            e.send(client.recoveryRequest());
                            client.recordState();
                        })
                        .since(3),
                Scenario.of(INIT_PRODUCER_ID, "with producer id and epoch after a transaction timeout", e -> {
                            var client = new TransactionalClient(e, "t").initProducerId(300);
                            client.addPartition(e.createTopic("a"));
                            client.awaitAborted();
                            client.recordState();
                            e.send(client.recoveryRequest());
                            client.recordState();
                        })
                        .since(3),
                Scenario.of(INIT_PRODUCER_ID, "with producer id and epoch after a commit", e -> {
                            var client = TransactionalClient.inTransaction(e, e.createTopic("a"));
                            var before = client.copy();
                            client.end(true);
                            client.recordState();
                            e.send(before.recoveryRequest());
                            client.recordState();
                            e.send(client.recoveryRequest());
                            client.recordState();
                        })
                        .since(3));
    }

    private static List<Scenario> partitions() {
        return List.of(
                Scenario.of(ADD_PARTITIONS_TO_TXN, "new, repeated and additional partitions", e -> {
                    var topic = e.createTopic("a", 2, java.util.Map.of());
                    var client = TransactionalClient.initialized(e);
                    e.send(client.addPartitionsRequest(e.version(), false, topic, 0));
                    client.recordState();
                    e.send(client.addPartitionsRequest(e.version(), false, topic, 0));
                    e.send(client.addPartitionsRequest(e.version(), false, topic, 0, 1));
                    client.recordState();
                }),
                Scenario.of(ADD_PARTITIONS_TO_TXN, "no partitions", e -> {
                    var client = TransactionalClient.initialized(e);
                    e.send(client.addPartitionsRequest(
                            e.version(), false, TransactionalClient.topics(e.createTopic("a"))));
                    client.recordState();
                }),
                Scenario.of(ADD_PARTITIONS_TO_TXN, "after a commit", e -> {
                    var topic = e.createTopic("a");
                    var client = TransactionalClient.inTransaction(e, topic);
                    client.end(true);
                    e.send(client.addPartitionsRequest(e.version(), false, topic, 0));
                    client.recordState();
                }),
                Scenario.of(ADD_PARTITIONS_TO_TXN, "existing and unknown partitions", e -> {
                    var topic = e.createTopic("a");
                    var client = TransactionalClient.initialized(e);
                    var topics = TransactionalClient.topics(topic, 0, 7);
                    topics.add(new AddPartitionsToTxnTopic().setName("nowhere").setPartitions(List.of(0)));
                    e.send(client.addPartitionsRequest(e.version(), false, topics));
                    client.recordState();
                }));
    }

    private static List<Scenario> wrongProducers() {
        return List.of(
                Scenario.of(ADD_PARTITIONS_TO_TXN, "wrong producer epochs", e -> {
                    var topic = e.createTopic("a");
                    var client = TransactionalClient.initialized(e).initProducerId(TransactionalClient.TIMEOUT_MS);
                    e.send(client.withEpochPlus(-1).addPartitionsRequest(e.version(), false, topic, 0));
                    e.send(client.withEpochPlus(1).addPartitionsRequest(e.version(), false, topic, 0));
                    client.recordState();
                }),
                Scenario.of(ADD_PARTITIONS_TO_TXN, "wrong producer ids", e -> {
                    var topic = e.createTopic("a");
                    var client = TransactionalClient.initialized(e);
                    e.send(client.withProducerId(123_456_789).addPartitionsRequest(e.version(), false, topic, 0));
                    e.send(new TransactionalClient(e, "unknown").addPartitionsRequest(e.version(), false, topic, 0));
                    client.recordState();
                }));
    }

    private static List<Scenario> verifications() {
        return List.of(Scenario.of(ADD_PARTITIONS_TO_TXN, "verify only", e -> {
                    var topic = e.createTopic("a", 2, java.util.Map.of());
                    var client = TransactionalClient.initialized(e);
                    e.send(client.addPartitionsRequest(e.version(), true, topic, 0));
                    client.addPartition(topic);
                    e.send(client.addPartitionsRequest(e.version(), true, topic, 0, 1));
                    e.send(client.withEpochPlus(1).addPartitionsRequest(e.version(), true, topic, 0));
                    e.send(client.withEpochPlus(-1).addPartitionsRequest(e.version(), true, topic, 0));
                    e.send(client.withProducerId(123_456_789).addPartitionsRequest(e.version(), true, topic, 0));
                    e.send(new TransactionalClient(e, "unknown").addPartitionsRequest(e.version(), true, topic, 0));
                    client.recordState();
                    client.end(true);
                    e.send(client.addPartitionsRequest(e.version(), true, topic, 0));
                })
                .since(4));
    }

    private static List<Scenario> offsets() {
        return List.of(
                Scenario.of(ADD_OFFSETS_TO_TXN, "one group twice", e -> {
                    var client = TransactionalClient.initialized(e);
                    e.send(client.addOffsetsRequest("warm-up-1"));
                    e.send(client.addOffsetsRequest("warm-up-1"));
                    client.recordState();
                }),
                Scenario.of(ADD_OFFSETS_TO_TXN, "wrong producer ids and epochs, empty group", e -> {
                    var client = TransactionalClient.initialized(e).initProducerId(TransactionalClient.TIMEOUT_MS);
                    e.send(client.withEpochPlus(-1).addOffsetsRequest("warm-up-1"));
                    e.send(client.withProducerId(123_456_789).addOffsetsRequest("warm-up-1"));
                    e.send(new TransactionalClient(e, "unknown").addOffsetsRequest("warm-up-1"));
                    e.send(client.addOffsetsRequest(""));
                    client.recordState();
                }));
    }

    private static List<Scenario> ends() {
        return List.of(
                end(true),
                end(false),
                endEmpty(true),
                endEmpty(false),
                contraryEnd(true),
                contraryEnd(false),
                Scenario.of(END_TXN, "wrong producer ids and epochs", e -> {
                    var client = TransactionalClient.inTransaction(e, e.createTopic("a"));
                    e.send(client.withProducerId(123_456_789).endRequest(true));
                    e.send(client.withEpochPlus(1).endRequest(true));
                    e.send(client.withEpochPlus(-1).endRequest(true));
                    e.send(new TransactionalClient(e, "unknown").endRequest(true));
                    client.recordState();
                }),
                Scenario.of(END_TXN, "after the timeout", e -> {
                    var client = new TransactionalClient(e, "t").initProducerId(300);
                    client.addPartition(e.createTopic("a"));
                    client.awaitAborted();
                    client.recordState();
                    e.send(client.endRequest(true));
                    e.send(client.endRequest(false));
                    client.recordState();
                }));
    }

    /** Sends the same request twice, like a client that did not receive the response. */
    private static Scenario end(boolean committed) {
        return Scenario.of(END_TXN, committed ? "commit twice" : "abort twice", e -> {
            var client = TransactionalClient.inTransaction(e, e.createTopic("a"));
            e.send(client.endRequest(committed));
            client.recordState();
            e.send(client.endRequest(committed));
            client.recordState();
        });
    }

    private static Scenario contraryEnd(boolean committed) {
        return Scenario.of(END_TXN, committed ? "commit after an abort" : "abort after a commit", e -> {
            var client = TransactionalClient.inTransaction(e, e.createTopic("a"));
            e.send(client.endRequest(!committed));
            client.recordState();
            e.send(client.endRequest(committed));
            client.recordState();
            e.send(client.withEpochPlus(1).endRequest(committed));
            client.recordState();
        });
    }

    private static Scenario endEmpty(boolean committed) {
        return Scenario.of(
                END_TXN, committed ? "commit of an empty transaction" : "abort of an empty transaction", e -> {
                    var client = TransactionalClient.initialized(e);
                    e.send(client.endRequest(committed));
                    client.recordState();
                    client.initProducerId(TransactionalClient.TIMEOUT_MS).addPartition(e.createTopic("a"));
                    client.end(committed);
                    client.recordState();
                    e.send(client.endRequest(committed));
                    client.recordState();
                });
    }

    private static List<Scenario> descriptions() {
        return List.of(
                Scenario.of(DESCRIBE_TRANSACTIONS, "unknown id, empty id, no ids", e -> {
                    e.send(new DescribeTransactionsRequestData().setTransactionalIds(List.of(e.name("unknown"))));
                    e.send(new DescribeTransactionsRequestData().setTransactionalIds(List.of("")));
                    e.send(new DescribeTransactionsRequestData());
                }),
                list("all", r -> r),
                list("by state", r -> r.setStateFilters(List.of("Ongoing", "Empty"))),
                list("by states, one of them unknown", r -> r.setStateFilters(List.of("ongoing", "CompleteCommit"))),
                list("by producer id", r -> r.setProducerIdFilters(List.of(123_456_789L))),
                list("by duration", r -> r.setDurationFilter(1_000_000)).since(1),
                list("by pattern", r -> r.setTransactionalIdPattern(".*-o.*")).since(2),
                list("by a partial match", r -> r.setTransactionalIdPattern("-o"))
                        .since(2),
                list("by empty pattern", r -> r.setTransactionalIdPattern("")).since(2),
                list("by an invalid pattern", r -> r.setTransactionalIdPattern("("))
                        .since(2));
    }

    private static Scenario list(String name, UnaryOperator<ListTransactionsRequestData> change) {
        return Scenario.of(LIST_TRANSACTIONS, name, e -> {
            new TransactionalClient(e, "empty").initProducerId(TransactionalClient.TIMEOUT_MS);
            var open = new TransactionalClient(e, "open").initProducerId(TransactionalClient.TIMEOUT_MS);
            open.addPartition(e.createTopic("a"));
            e.sendAndRecordOwn(
                    change.apply(new ListTransactionsRequestData()),
                    ListTransactionsResponseData.class,
                    r -> r.transactionStates().removeIf(each -> !e.owns(each.transactionalId())));
        });
    }
}
