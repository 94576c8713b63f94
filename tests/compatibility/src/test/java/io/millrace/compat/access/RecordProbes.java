package io.millrace.compat.access;

import static io.millrace.compat.access.Probe.TOPICS;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Requests for records and of producers. */
final class RecordProbes {
    private static final long UNKNOWN_PRODUCER = 987_654;
    private static final short TOPIC_IDS_IN_FETCH = 13;
    private static final short TOPIC_IDS_IN_PRODUCE = 13;

    private RecordProbes() {}

    static List<Probe> all() {
        return Stream.of(records(), producers()).flatMap(List::stream).toList();
    }

    private static List<Probe> records() {
        return List.of(
                Probe.of(ApiKeys.PRODUCE, (broker, version) -> produce(broker, version, plain(), null)),
                Probe.of(
                        ApiKeys.PRODUCE,
                        "in a transaction",
                        (broker, version) -> produce(broker, version, transactional(), "a-tx")),
                Probe.of(
                        ApiKeys.PRODUCE,
                        "in another's transaction",
                        (broker, version) -> produce(broker, version, transactional(), "b-tx")),
                Probe.of(ApiKeys.FETCH, RecordProbes::fetch),
                Probe.of(ApiKeys.FETCH, "names at the last version with names", RecordProbes::fetch)
                        .since(12)
                        .until(12),
                Probe.of(
                        ApiKeys.LIST_OFFSETS,
                        (_, _) -> new ListOffsetsRequestData()
                                .setReplicaId(-1)
                                .setTopics(TOPICS.stream()
                                        .map(topic -> new ListOffsetsRequestData.ListOffsetsTopic()
                                                .setName(topic)
                                                .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()
                                                        .setTimestamp(-1))))
                                        .toList())),
                Probe.of(ApiKeys.OFFSET_FOR_LEADER_EPOCH, (_, _) -> offsetForLeaderEpoch()),
                Probe.of(
                        ApiKeys.DELETE_RECORDS,
                        (_, _) -> new DeleteRecordsRequestData()
                                .setTimeoutMs(10_000)
                                .setTopics(TOPICS.stream()
                                        .map(topic -> new DeleteRecordsRequestData.DeleteRecordsTopic()
                                                .setName(topic)
                                                .setPartitions(
                                                        List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()
                                                                .setOffset(0))))
                                        .toList())));
    }

    private static List<Probe> producers() {
        return List.of(
                Probe.of(
                        ApiKeys.DESCRIBE_PRODUCERS,
                        (_, _) -> new DescribeProducersRequestData()
                                .setTopics(new DescribeProducersRequestData.TopicRequestCollection(TOPICS.stream()
                                        .map(topic -> new DescribeProducersRequestData.TopicRequest()
                                                .setName(topic)
                                                .setPartitionIndexes(List.of(0)))
                                        .iterator()))),
                Probe.of(
                        ApiKeys.INIT_PRODUCER_ID,
                        "idempotent",
                        (_, _) -> new InitProducerIdRequestData().setTransactionalId(null)),
                Probe.of(ApiKeys.INIT_PRODUCER_ID, "transactional", (_, _) -> init("a-tx")),
                Probe.of(ApiKeys.INIT_PRODUCER_ID, "transactional of others", (_, _) -> init("b-tx")),
                Probe.of(ApiKeys.ADD_PARTITIONS_TO_TXN, "of a client", (_, _) -> addPartitions("a-tx", TOPICS))
                        .until(3),
                Probe.of(
                                ApiKeys.ADD_PARTITIONS_TO_TXN,
                                "of a client with one topic",
                                (_, _) -> addPartitions("a-tx", List.of("a-1")))
                        .until(3),
                Probe.of(ApiKeys.ADD_PARTITIONS_TO_TXN, "of a broker", (_, _) -> addPartitionsOfBroker())
                        .since(4),
                Probe.of(ApiKeys.ADD_OFFSETS_TO_TXN, (_, _) -> addOffsets("a-tx", "a-g")),
                Probe.of(ApiKeys.ADD_OFFSETS_TO_TXN, "of another group", (_, _) -> addOffsets("a-tx", "b-g")),
                Probe.of(
                        ApiKeys.END_TXN,
                        (_, _) -> new EndTxnRequestData()
                                .setTransactionalId("a-tx")
                                .setProducerId(UNKNOWN_PRODUCER)),
                Probe.of(ApiKeys.WRITE_TXN_MARKERS, (_, _) -> new WriteTxnMarkersRequestData().setMarkers(List.of())),
                Probe.of(ApiKeys.TXN_OFFSET_COMMIT, RecordProbes::commitInTransaction),
                Probe.of(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        (_, _) -> new DescribeTransactionsRequestData()
                                .setTransactionalIds(List.of("a-tx", "a-none", "b-tx", "b-none"))),
                Probe.of(ApiKeys.LIST_TRANSACTIONS, (_, _) -> new ListTransactionsRequestData()));
    }

    private static MemoryRecords plain() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1000, null, new byte[1]));
    }

    private static MemoryRecords transactional() {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, UNKNOWN_PRODUCER, (short) 0, 0, new SimpleRecord(1000, null, new byte[1]));
    }

    private static ApiMessage produce(
            AccessBroker broker, short version, MemoryRecords records, @Nullable String transactionalId) {
        var topics = new ProduceRequestData.TopicProduceDataCollection();
        for (var topic : TOPICS) {
            var data = new ProduceRequestData.TopicProduceData()
                    .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records)));
            topics.mustAdd(version >= TOPIC_IDS_IN_PRODUCE ? data.setTopicId(broker.id(topic)) : data.setName(topic));
        }
        return new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) -1)
                .setTimeoutMs(10_000)
                .setTopicData(topics);
    }

    private static ApiMessage fetch(AccessBroker broker, short version) {
        return new FetchRequestData()
                .setMaxWaitMs(0)
                .setTopics(TOPICS.stream()
                        .map(topic -> {
                            var fetched = new FetchRequestData.FetchTopic()
                                    .setPartitions(
                                            List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(100)));
                            return version >= TOPIC_IDS_IN_FETCH
                                    ? fetched.setTopicId(broker.id(topic))
                                    : fetched.setTopic(topic);
                        })
                        .toList());
    }

    private static ApiMessage offsetForLeaderEpoch() {
        var topics = new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection();
        TOPICS.forEach(topic -> topics.mustAdd(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                .setTopic(topic)
                .setPartitions(List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition()))));
        return new OffsetForLeaderEpochRequestData().setReplicaId(-1).setTopics(topics);
    }

    private static InitProducerIdRequestData init(String transactionalId) {
        return new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(60_000);
    }

    private static AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection topics(List<String> names) {
        return new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection(names.stream()
                .map(topic -> new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                        .setName(topic)
                        .setPartitions(List.of(0)))
                .iterator());
    }

    private static ApiMessage addPartitions(String transactionalId, List<String> names) {
        return new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(transactionalId)
                .setV3AndBelowProducerId(UNKNOWN_PRODUCER)
                .setV3AndBelowTopics(topics(names));
    }

    private static ApiMessage addPartitionsOfBroker() {
        var transactions = new AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection();
        transactions.mustAdd(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction()
                .setTransactionalId("a-tx")
                .setProducerId(UNKNOWN_PRODUCER)
                .setVerifyOnly(true)
                .setTopics(topics(List.of("a-1"))));
        return new AddPartitionsToTxnRequestData().setTransactions(transactions);
    }

    private static ApiMessage addOffsets(String transactionalId, String group) {
        return new AddOffsetsToTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(UNKNOWN_PRODUCER)
                .setGroupId(group);
    }

    private static ApiMessage commitInTransaction(AccessBroker broker, short version) {
        return new TxnOffsetCommitRequestData()
                .setTransactionalId("a-tx")
                .setGroupId("a-g")
                .setProducerId(UNKNOWN_PRODUCER)
                .setTopics(TOPICS.stream()
                        .map(topic -> new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                                .setName(version >= 6 ? "" : topic)
                                .setTopicId(version >= 6 ? broker.id(topic) : Uuid.ZERO_UUID)
                                .setPartitions(
                                        List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition())))
                        .toList());
    }
}
