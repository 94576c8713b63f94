package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_DELETE;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_TXN_MARKERS;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Produce, TxnOffsetCommit and WriteTxnMarkers in transactions. */
final class TransactionalWriteScenarios {
    /** From this Produce version on, the broker adds the partition to the transaction. */
    private static final int IMPLICIT_ADD_VERSION = 12;

    private TransactionalWriteScenarios() {}

    static List<Scenario> all() {
        return Stream.of(batches(), offsets(), rejectedOffsets(), markers())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> batches() {
        return List.of(
                Scenario.of(PRODUCE, "consecutive transactions", e -> {
                    var topic = e.createTopic("t");
                    var client = inTransaction(e, topic);
                    e.send(batch(e, client, topic, 0));
                    e.send(batch(e, client, topic, 1));
                    client.end(true);
                    if (!e.atLeast(IMPLICIT_ADD_VERSION)) {
                        client.addPartition(topic);
                    }
                    e.send(batch(e, client, topic, 0));
                    client.end(false);
                    e.recordBatches(topic, 0);
                }),
                Scenario.of(PRODUCE, "transaction without the partition", e -> {
                    var topic = e.createTopic("t");
                    var client = TransactionalClient.initialized(e);
                    e.send(batch(e, client, topic, 0));
                    client.recordState();
                }),
                Scenario.of(PRODUCE, "transaction that has ended", e -> {
                    var topic = e.createTopic("t");
                    var client = inTransaction(e, topic);
                    e.send(batch(e, client, topic, 0));
                    var before = client.copy();
                    client.end(true);
                    e.send(batch(e, before, topic, 1));
                    client.recordState();
                }),
                Scenario.of(PRODUCE, "transaction with a wrong producer id or epoch", e -> {
                    var topic = e.createTopic("t");
                    var client = TransactionalClient.initialized(e).initProducerId(TransactionalClient.TIMEOUT_MS);
                    if (!e.atLeast(IMPLICIT_ADD_VERSION)) {
                        client.addPartition(topic);
                    }
                    e.send(batch(e, client.withEpochPlus(1), topic, 0));
                    e.send(batch(e, client.withEpochPlus(-1), topic, 0));
                    e.send(batch(e, client.withProducerId(123_456_789), topic, 0));
                    client.recordState();
                }),
                Scenario.of(PRODUCE, "non-transactional batch while a transaction is open", e -> {
                    var topic = e.createTopic("t");
                    var client = inTransaction(e, topic);
                    e.send(batch(e, client, topic, 0));
                    e.send(request(
                            e, client, topic, OracleBatches.idempotent(client.producerId(), client.epoch(), 1, 1)));
                }));
    }

    private static TransactionalClient inTransaction(Exchange e, String topic) throws IOException {
        return e.atLeast(IMPLICIT_ADD_VERSION)
                ? TransactionalClient.initialized(e)
                : TransactionalClient.inTransaction(e, topic);
    }

    private static ProduceRequestData batch(Exchange e, TransactionalClient client, String topic, int sequence) {
        return request(e, client, topic, OracleBatches.transactional(client.producerId(), client.epoch(), sequence));
    }

    private static ProduceRequestData request(
            Exchange e, TransactionalClient client, String topic, MemoryRecords records) {
        var data = new TopicProduceData()
                .setPartitionData(List.of(new PartitionProduceData().setIndex(0).setRecords(records)));
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(30_000)
                .setTransactionalId(client.id());
        request.topicData().add(e.atLeast(13) ? data.setTopicId(e.id(topic)) : data.setName(topic));
        return request;
    }

    private static List<Scenario> offsets() {
        return List.of(
                commit("committed", (e, client, topic) -> client.end(true)),
                commit("aborted", (e, client, topic) -> client.end(false)),
                commit("deleted before the commit", (e, client, topic) -> {
                    var deleted = new OffsetDeleteRequestTopic()
                            .setName(topic)
                            .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0)));
                    var request = new OffsetDeleteRequestData().setGroupId(e.name("g"));
                    request.topics().add(deleted);
                    e.send(OFFSET_DELETE, request);
                    recordOffsets(e, topic);
                    client.end(true);
                }),
                commit("twice in each of two transactions", (e, client, topic) -> {
                    e.send(offset(e, client, topic, 6));
                    client.end(true);
                    recordOffsets(e, topic);
                    addGroup(e, client);
                    e.send(offset(e, client, topic, 7));
                    e.send(offset(e, client, topic, 8));
                    client.end(true);
                }),
                commit("while another transaction commits the same partition", (e, client, topic) -> {
                    var other = new TransactionalClient(e, "other").initProducerId(TransactionalClient.TIMEOUT_MS);
                    addGroup(e, other);
                    e.send(offset(e, other, topic, 9));
                    other.end(true);
                    recordOffsets(e, topic);
                    client.end(true);
                }));
    }

    /** Ends the transaction of a scenario. */
    private interface Ending {
        void run(Exchange e, TransactionalClient client, String topic) throws IOException;
    }

    private static Scenario commit(String name, Ending ending) {
        return Scenario.of(TXN_OFFSET_COMMIT, name, e -> {
            var topic = e.createTopic("t", 2, Map.of());
            var client = TransactionalClient.initialized(e);
            addGroup(e, client);
            e.send(offset(e, client, topic, 5));
            recordOffsets(e, topic);
            ending.run(e, client, topic);
            recordOffsets(e, topic);
        });
    }

    private static void addGroup(Exchange e, TransactionalClient client) throws IOException {
        if (!e.atLeast(5)) {
            e.sendUntil(
                    ApiKeys.ADD_OFFSETS_TO_TXN,
                    client.addOffsetsRequest(e.name("g")),
                    AddOffsetsToTxnResponseData.class,
                    r -> r.errorCode() == 0);
        }
    }

    private static TxnOffsetCommitRequestData offset(
            Exchange e, TransactionalClient client, String topic, long offset) {
        var data = new TxnOffsetCommitRequestTopic()
                .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(offset)
                        .setCommittedMetadata("m" + offset)));
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(client.id())
                .setProducerId(client.producerId())
                .setProducerEpoch(client.epoch())
                .setGroupId(e.name("g"))
                .setTopics(List.of(e.atLeast(6) ? data.setTopicId(e.idOrUnknown(topic)) : data.setName(topic)));
    }

    /** Records the committed offsets, including and excluding those of open transactions. */
    private static void recordOffsets(Exchange e, String topic) throws IOException {
        for (boolean stable : List.of(false, true)) {
            var asked = new OffsetFetchRequestTopics().setTopicId(e.id(topic)).setPartitionIndexes(List.of(0, 1));
            e.send(
                    OFFSET_FETCH,
                    new OffsetFetchRequestData()
                            .setRequireStable(stable)
                            .setGroups(List.of(new OffsetFetchRequestGroup()
                                    .setGroupId(e.name("g"))
                                    .setTopics(List.of(asked)))));
        }
    }

    private static List<Scenario> rejectedOffsets() {
        return List.of(
                Scenario.of(TXN_OFFSET_COMMIT, "transaction without the group", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    var client = TransactionalClient.initialized(e);
                    e.send(offset(e, client, topic, 5));
                    client.recordState();
                }),
                Scenario.of(TXN_OFFSET_COMMIT, "transaction with a wrong producer id or epoch", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    var client = TransactionalClient.initialized(e);
                    addGroup(e, client);
                    e.send(offset(e, client.withEpochPlus(1), topic, 5));
                    e.send(offset(e, client.withEpochPlus(-1), topic, 5));
                    e.send(offset(e, client.withProducerId(123_456_789), topic, 5));
                    e.send(offset(e, new TransactionalClient(e, "unknown"), topic, 5));
                }),
                rejected("unknown topic", r -> r, "none"),
                rejected("generation of an unknown group", r -> r.setGenerationIdOrMemberEpoch(3), "t")
                        .since(3),
                rejected("member of an unknown group", r -> r.setMemberId("nobody"), "t")
                        .since(3),
                rejected("metadata too long", r -> withLongMetadata(r), "t"),
                rejected("empty group", r -> r.setGroupId(""), "t"),
                Scenario.of(TXN_OFFSET_COMMIT, "members and non-members", e -> {
                            var topic = e.createTopic("t", 2, Map.of());
                            var client = TransactionalClient.initialized(e);
                            addGroup(e, client);
                            var member = Membership.joinAndSync(e, e.name("g"));
                            e.send(offset(e, client, topic, 5));
                            e.send(offset(e, client, topic, 6).setMemberId("nobody"));
                            e.send(offset(e, client, topic, 7)
                                    .setMemberId(member.member())
                                    .setGenerationIdOrMemberEpoch(member.generation()));
                            e.send(offset(e, client, topic, 8)
                                    .setMemberId(member.member())
                                    .setGenerationIdOrMemberEpoch(member.generation() + 1));
                            e.send(offset(e, client, topic, 9).setGroupInstanceId("nobody"));
                            client.end(true);
                            recordOffsets(e, topic);
                        })
                        .since(3));
    }

    private static TxnOffsetCommitRequestData withLongMetadata(TxnOffsetCommitRequestData request) {
        request.topics().getFirst().partitions().getFirst().setCommittedMetadata("x".repeat(4097));
        return request;
    }

    private static Scenario rejected(String name, UnaryOperator<TxnOffsetCommitRequestData> change, String suffix) {
        return Scenario.of(TXN_OFFSET_COMMIT, name, e -> {
            var topic = suffix.equals("none") ? e.name(suffix) : e.createTopic(suffix, 2, Map.of());
            var client = TransactionalClient.initialized(e);
            addGroup(e, client);
            e.send(change.apply(offset(e, client, topic, 5)));
        });
    }

    private static List<Scenario> markers() {
        return List.of(
                Scenario.of(WRITE_TXN_MARKERS, "marker for an open transaction, twice", e -> {
                    var topic = e.createTopic("t");
                    var client = withOpenTransaction(e, topic);
                    e.send(marker(client, topic, 0, 0));
                    e.send(marker(client, topic, 0, 0));
                    e.recordBatches(topic, 0);
                }),
                Scenario.of(WRITE_TXN_MARKERS, "unknown producer", e -> {
                    var topic = e.createTopic("t");
                    e.send(marker(TransactionalClient.initialized(e), topic, 0, 0));
                    e.recordBatches(topic, 0);
                }),
                Scenario.of(WRITE_TXN_MARKERS, "unknown partition, unknown topic, no markers", e -> {
                    var topic = e.createTopic("t");
                    var client = TransactionalClient.initialized(e);
                    e.send(marker(client, topic, 7, 0));
                    e.send(marker(client, "none", 0, 0));
                    e.send(new WriteTxnMarkersRequestData());
                }),
                Scenario.of(WRITE_TXN_MARKERS, "earlier coordinator epoch, earlier and later producer epochs", e -> {
                    var topic = e.createTopic("t");
                    var client = withOpenTransaction(e, topic);
                    e.send(marker(client, topic, 0, 5));
                    e.send(marker(client, topic, 0, 4));
                    e.send(marker(client.withEpochPlus(-1), topic, 0, 5));
                    e.send(marker(client.withEpochPlus(1), topic, 0, 5));
                }));
    }

    /** Returns a client with an open transaction that contains a record. */
    private static TransactionalClient withOpenTransaction(Exchange e, String topic) throws IOException {
        var client = TransactionalClient.inTransaction(e, topic);
        var data = new TopicProduceData()
                .setTopicId(e.id(topic))
                .setPartitionData(List.of(new PartitionProduceData()
                        .setIndex(0)
                        .setRecords(OracleBatches.transactional(client.producerId(), client.epoch(), 0))));
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(30_000)
                .setTransactionalId(client.id());
        request.topicData().add(data);
        e.send(PRODUCE, request);
        return client;
    }

    private static WriteTxnMarkersRequestData marker(
            TransactionalClient client, String topic, int partition, int coordinatorEpoch) {
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker()
                        .setProducerId(client.producerId())
                        .setProducerEpoch(client.epoch())
                        .setTransactionResult(true)
                        .setCoordinatorEpoch(coordinatorEpoch)
                        .setTopics(List.of(
                                new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(List.of(partition))))));
    }
}
