package io.millrace.broker.console;

import io.millrace.broker.lag.Await;
import io.millrace.metadata.TopicImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Writes a record that was entered in the page. */
record ProducePage(ConsoleView view) {
    /** The last version with topic names is 12; nothing newer than 9 is needed. */
    private static final short VERSION = 9;

    private static final int TIMEOUT_MS = 10_000;

    JsonObject send(ConsoleRequest request) throws ConsoleException, IOException {
        TopicImage topic = view.topic(request.text("topic"));
        byte @Nullable [] key = bytes(request.parameters().get("key"));
        int partition = partition(request, topic, key);
        SimpleRecord entry = new SimpleRecord(
                System.currentTimeMillis(), key, bytes(request.parameters().get("value")), headers(request));
        ProduceRequestData produce = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopicData(new TopicProduceDataCollection(List.of(new TopicProduceData()
                                .setName(topic.name())
                                .setPartitionData(List.of(new PartitionProduceData()
                                        .setIndex(partition)
                                        .setRecords(MemoryRecords.withRecords(Compression.NONE, entry)))))
                        .iterator()));
        int leader = topic.partitions().get(partition).leader();
        ProduceResponseData response = Await.response(
                view.requests().send(leader, ApiKeys.PRODUCE, VERSION, produce, new ProduceResponseData()));
        PartitionProduceResponse written =
                response.responses().iterator().next().partitionResponses().getFirst();
        TopicEdits.requireNoError(written.errorCode(), written.errorMessage());
        return new JsonObject().put("partition", partition).put("offset", written.baseOffset());
    }

    /** Chooses the same partition as Kafka's producers, unless the request names one. */
    private static int partition(ConsoleRequest request, TopicImage topic, byte @Nullable [] key)
            throws ConsoleException {
        int count = topic.partitions().size();
        long wanted = request.number("partition", -1);
        if (wanted >= count) {
            throw new ConsoleException("The topic has only " + count + " partitions, the first one is 0");
        }
        if (wanted >= 0) {
            return (int) wanted;
        }
        return key == null ? ThreadLocalRandom.current().nextInt(count) : Utils.toPositive(Utils.murmur2(key)) % count;
    }

    private static byte @Nullable [] bytes(@Nullable Object text) {
        return text == null ? null : text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Header[] headers(ConsoleRequest request) {
        return request.parameters().get("headers") instanceof Map<?, ?> headers
                ? headers.entrySet().stream()
                        .map(header -> new RecordHeader(
                                String.valueOf(header.getKey()),
                                String.valueOf(header.getValue()).getBytes(StandardCharsets.UTF_8)))
                        .toArray(Header[]::new)
                : new Header[0];
    }
}
