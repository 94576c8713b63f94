package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Produce without transactions, and InitProducerId without a transactional id. */
final class ProduceScenarios {
    private ProduceScenarios() {}

    static List<Scenario> all() {
        var all = new ArrayList<Scenario>();
        all.addAll(valid());
        all.addAll(rejected());
        all.addAll(idempotent());
        all.addAll(producerIds());
        return all;
    }

    private static Scenario scenario(String name, Scenario.Steps steps) {
        return Scenario.of(PRODUCE, name, steps);
    }

    private static List<Scenario> valid() {
        return List.of(
                scenario("two requests", e -> {
                    var topic = e.createTopic("t");
                    e.send(request(e, topic, 0, OracleBatches.plain(3)));
                    e.send(request(e, topic, 0, OracleBatches.plain(2)));
                }),
                scenario("acks=1", e -> {
                    e.send(request(e, e.createTopic("t"), 0, OracleBatches.plain(1))
                            .setAcks((short) 1));
                }),
                scenario("several partitions, one of them unknown", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    var request = request(e, topic, 0, OracleBatches.plain(1));
                    request.topicData()
                            .iterator()
                            .next()
                            .setPartitionData(List.of(
                                    data(0, OracleBatches.plain(1)),
                                    data(1, OracleBatches.plain(2)),
                                    data(2, OracleBatches.plain(1))));
                    e.send(request);
                }),
                scenario("every compression type", e -> {
                    var topic = e.createTopic("t");
                    for (var codec : List.of("gzip", "snappy", "lz4", "zstd")) {
                        e.send(request(e, topic, 0, OracleBatches.compressed(codec, 5)));
                    }
                }),
                scenario("no topics", e -> e.send(new ProduceRequestData().setAcks((short) -1))),
                scenario("a batch and an incomplete one", e -> {
                    var joined = OracleBatches.join(OracleBatches.plain(2), OracleBatches.plain(2));
                    e.send(request(e, e.createTopic("t"), 0, OracleBatches.truncated(joined, 10)));
                }));
    }

    private static List<Scenario> rejected() {
        var one = OracleBatches.plain(1);
        var three = OracleBatches.plain(3);
        var invalid = new LinkedHashMap<String, MemoryRecords>();
        invalid.put("two batches in one", OracleBatches.join(one, one));
        invalid.put("no records", MemoryRecords.EMPTY);
        invalid.put("wrong checksum", OracleBatches.withByte(one, OracleBatches.CRC_OFFSET, 0x55));
        invalid.put("damaged records", OracleBatches.withByte(three, three.sizeInBytes() - 3, 0x55));
        invalid.put("magic 3", OracleBatches.withByte(one, OracleBatches.MAGIC_OFFSET, 3));
        invalid.put("negative magic", OracleBatches.withByte(one, OracleBatches.MAGIC_OFFSET, -1));
        invalid.put("message format 1", OracleBatches.magic(1, 2));
        invalid.put("message format 0", OracleBatches.magic(0, 2));
        invalid.put("record count too high", OracleBatches.withInt(three, OracleBatches.COUNT_OFFSET, 4));
        invalid.put("record count too low", OracleBatches.withInt(three, OracleBatches.COUNT_OFFSET, 2));
        invalid.put("negative record count", OracleBatches.withInt(three, OracleBatches.COUNT_OFFSET, -1));
        invalid.put("record count 0", OracleBatches.withInt(three, OracleBatches.COUNT_OFFSET, 0));
        invalid.put(
                "last offset delta too high", OracleBatches.withInt(three, OracleBatches.LAST_OFFSET_DELTA_OFFSET, 5));
        invalid.put(
                "negative last offset delta", OracleBatches.withInt(three, OracleBatches.LAST_OFFSET_DELTA_OFFSET, -1));
        invalid.put("length too small", OracleBatches.withByte(one, OracleBatches.LENGTH_OFFSET + 3, 10));
        invalid.put("negative length", OracleBatches.withByte(one, OracleBatches.LENGTH_OFFSET, 0x80));
        invalid.put("truncated", OracleBatches.truncated(one, 1));
        invalid.put("unknown compression", OracleBatches.withAttributes(one, 7));
        invalid.put("gzip attribute without compression", OracleBatches.withAttributes(one, 1));
        invalid.put("control batch", OracleBatches.withAttributes(one, 0x20));
        invalid.put("log append time attribute", OracleBatches.withAttributes(one, 0x08));
        invalid.put("transactional without producer id", OracleBatches.withAttributes(one, 0x10));
        invalid.put("too large", OracleBatches.ofValueSize(1_100_000));
        invalid.put("timestamp far in the future", OracleBatches.at(Long.MAX_VALUE / 2));
        invalid.put("no timestamp", OracleBatches.at(-1));
        var perBatch = invalid.entrySet().stream()
                .map(batch -> scenario(
                        "batch: " + batch.getKey(), e -> e.send(request(e, e.createTopic("t"), 0, batch.getValue()))));
        var others = Stream.of(
                scenario("batch larger than the internal segment size", e -> {
                    var topic = e.createTopic("t", 1, Map.of("internal.segment.bytes", "200"));
                    for (int bytes : List.of(100, 100, 300)) {
                        e.send(request(e, topic, 0, OracleBatches.ofValueSize(bytes)));
                    }
                    e.recordBatches(topic, 0);
                }),
                scenario("acks=2", e -> {
                    e.send(request(e, e.createTopic("t"), 0, OracleBatches.plain(1))
                            .setAcks((short) 2));
                }),
                scenario("unknown topic", e -> e.send(request(e, e.name("none"), 0, OracleBatches.plain(1)))),
                scenario("negative partition", e -> e.send(request(e, e.createTopic("t"), -1, OracleBatches.plain(1)))),
                scenario("compacted topic, record without key", e -> {
                    var topic = e.createTopic("t", 1, Map.of("cleanup.policy", "compact"));
                    e.send(request(e, topic, 0, OracleBatches.keyless()));
                }),
                scenario("fewer in-sync replicas than min.insync.replicas", e -> {
                    var topic = e.createTopic("t", 1, Map.of("min.insync.replicas", "2"));
                    e.send(request(e, topic, 0, OracleBatches.plain(1)));
                    e.send(request(e, topic, 0, OracleBatches.plain(1)).setAcks((short) 1));
                }),
                scenario("older than message.timestamp.before.max.ms", e -> {
                    var topic = e.createTopic("t", 1, Map.of("message.timestamp.before.max.ms", "1000"));
                    e.send(request(e, topic, 0, OracleBatches.plain(1)));
                }),
                scenario("internal topic", e -> e.send(internal(e))).until(12));
        return Stream.concat(perBatch, others).toList();
    }

    private static ProduceRequestData internal(Exchange e) {
        return request(e, "__consumer_offsets", 0, OracleBatches.plain(1));
    }

    private static List<Scenario> idempotent() {
        return List.of(
                scenario("consecutive, duplicate and missing sequence numbers", e -> {
                    var topic = e.createTopic("t");
                    long id = producerId(e);
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 0, 2)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 2, 3)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 0, 2)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 2, 3)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 6, 1)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 5, 1)));
                }),
                scenario("partial duplicates", e -> {
                    var topic = e.createTopic("t");
                    long id = producerId(e);
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 0, 5)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 1, 2)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 3, 4)));
                }),
                scenario("duplicates older than the last five", e -> {
                    var topic = e.createTopic("t");
                    long id = producerId(e);
                    for (int i = 0; i < 7; i++) {
                        e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, i, 1)));
                    }
                    for (int i = 0; i < 7; i++) {
                        e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, i, 1)));
                    }
                }),
                scenario("unknown producer with sequence number 7", e -> {
                    e.sendWithRetry(
                            request(e, e.createTopic("t"), 0, OracleBatches.idempotent(producerId(e), 0, 7, 1)));
                }),
                scenario("higher and lower producer epochs", e -> {
                    var topic = e.createTopic("t");
                    long id = producerId(e);
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 1, 0, 1)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 1, 1)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 2, 5, 1)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 2, 0, 1)));
                }),
                scenario("two batches of one producer in one request", e -> {
                    var topic = e.createTopic("t");
                    long id = producerId(e);
                    var both = OracleBatches.join(
                            OracleBatches.idempotent(id, 0, 0, 1), OracleBatches.idempotent(id, 0, 1, 1));
                    e.send(request(e, topic, 0, both));
                }),
                scenario("sequence number overflow", e -> {
                    var topic = e.createTopic("t");
                    long id = producerId(e);
                    e.sendWithRetry(request(e, topic, 0, OracleBatches.idempotent(id, 0, Integer.MAX_VALUE - 1, 1)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 0, 4)));
                    e.send(request(e, topic, 0, OracleBatches.idempotent(id, 0, 4, 1)));
                }));
    }

    private static List<Scenario> producerIds() {
        return List.of(
                Scenario.of(INIT_PRODUCER_ID, "without transactional id", e -> {
                    e.send(new InitProducerIdRequestData().setTransactionalId(null));
                    e.send(new InitProducerIdRequestData().setTransactionalId(null));
                }),
                Scenario.of(INIT_PRODUCER_ID, "without transactional id, negative timeout", e -> {
                    e.send(new InitProducerIdRequestData()
                            .setTransactionalId(null)
                            .setTransactionTimeoutMs(-5));
                }),
                Scenario.of(INIT_PRODUCER_ID, "empty transactional id", e -> {
                    e.send(new InitProducerIdRequestData()
                            .setTransactionalId("")
                            .setTransactionTimeoutMs(60_000));
                }),
                Scenario.of(INIT_PRODUCER_ID, "without transactional id, existing producer id", e -> {
                            e.send(new InitProducerIdRequestData()
                                    .setTransactionalId(null)
                                    .setProducerId(producerId(e))
                                    .setProducerEpoch((short) 0));
                        })
                        .since(3),
                Scenario.of(INIT_PRODUCER_ID, "producer id without epoch", e -> {
                            e.send(new InitProducerIdRequestData()
                                    .setTransactionalId(null)
                                    .setProducerId(5));
                        })
                        .since(3),
                Scenario.of(INIT_PRODUCER_ID, "producer epoch without id", e -> {
                            e.send(new InitProducerIdRequestData()
                                    .setTransactionalId(null)
                                    .setProducerEpoch((short) 5));
                        })
                        .since(3));
    }

    private static long producerId(Exchange e) throws IOException {
        return e.sendUntil(
                        INIT_PRODUCER_ID,
                        new InitProducerIdRequestData().setTransactionalId(null),
                        InitProducerIdResponseData.class,
                        r -> r.errorCode() == 0)
                .producerId();
    }

    private static ProduceRequestData request(Exchange e, String topic, int partition, MemoryRecords records) {
        var data = new TopicProduceData().setPartitionData(List.of(data(partition, records)));
        if (e.atLeast(13)) {
            data.setTopicId(e.idOrUnknown(topic));
        } else {
            data.setName(topic);
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData().add(data);
        return request;
    }

    private static PartitionProduceData data(int partition, MemoryRecords records) {
        return new PartitionProduceData().setIndex(partition).setRecords(records);
    }
}
