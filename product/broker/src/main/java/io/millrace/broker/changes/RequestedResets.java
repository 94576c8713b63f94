package io.millrace.broker.changes;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Puts into words the offsets that one request has reset. The request has the offsets, and the response says which were accepted. */
final class RequestedResets {
    private final Map<TopicPartition, Long> requested = new HashMap<>();
    private final Map<String, Map<Integer, String>> accepted = new TreeMap<>();
    private final BiConsumer<String, String> sink;

    /** @param sink gets the group, and a line for each topic */
    RequestedResets(BiConsumer<String, String> sink) {
        this.sink = sink;
    }

    void describe(OffsetCommitRequestData request, OffsetCommitResponseData response) {
        for (var topic : request.topics()) {
            topic.partitions().forEach(each -> request(topic.name(), each.partitionIndex(), each.committedOffset()));
        }
        for (var topic : response.topics()) {
            topic.partitions().forEach(each -> answer(topic.name(), each.partitionIndex(), each.errorCode()));
        }
        report(request.groupId());
    }

    void describe(AlterShareGroupOffsetsRequestData request, AlterShareGroupOffsetsResponseData response) {
        for (var topic : request.topics()) {
            topic.partitions().forEach(each -> request(topic.topicName(), each.partitionIndex(), each.startOffset()));
        }
        for (var topic : response.responses()) {
            topic.partitions().forEach(each -> answer(topic.topicName(), each.partitionIndex(), each.errorCode()));
        }
        if (response.errorCode() == Errors.NONE.code()) {
            report(request.groupId());
        }
    }

    private void request(String topic, int partition, long offset) {
        requested.put(new TopicPartition(topic, partition), offset);
    }

    private void answer(String topic, int partition, short error) {
        Long offset = requested.get(new TopicPartition(topic, partition));
        if (offset != null && error == Errors.NONE.code()) {
            accepted.computeIfAbsent(topic, _ -> new TreeMap<>())
                    .put(partition, topic + '-' + partition + " to " + offset);
        }
    }

    private void report(String group) {
        accepted.forEach((_, offsets) -> sink.accept(group, "offsets reset: " + String.join(", ", offsets.values())));
    }
}
