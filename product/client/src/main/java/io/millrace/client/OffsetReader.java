package io.millrace.client;

import static io.millrace.client.AdminResponses.await;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the offsets of logs and groups with Kafka's admin client, in pieces. A partition without a leader fails only at the timeout.
 *
 * @param timeoutMs of each request; null for that of the client
 * @param retryLimit the time for which {@link #list} repeats a piece that has failed
 * @param isLeftOut the failures for which {@link #list} leaves out a partition, instead of failing
 */
public record OffsetReader(
        Admin admin, @Nullable Integer timeoutMs, Duration retryLimit, Predicate<KafkaException> isLeftOut) {
    public OffsetReader(Admin admin) {
        this(admin, null, Duration.ZERO, _ -> false);
    }

    public OffsetReader withTimeoutMs(int ms) {
        return new OffsetReader(admin, ms, retryLimit, isLeftOut);
    }

    public OffsetReader withRetries() {
        return new OffsetReader(admin, timeoutMs, RequestRetries.LIMIT, isLeftOut);
    }

    public OffsetReader leavingOut(Class<? extends KafkaException> failure) {
        return new OffsetReader(admin, timeoutMs, retryLimit, failure::isInstance);
    }

    /** The latest offset is the high watermark. */
    public Map<TopicPartition, Long> list(Collection<TopicPartition> partitions, OffsetSpec spec) {
        return list(partitions, spec, IsolationLevel.READ_UNCOMMITTED);
    }

    /** Sends one piece after the other, so that each has the whole timeout. */
    public Map<TopicPartition, Long> list(
            Collection<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (List<TopicPartition> piece : Pieces.of(partitions)) {
            offsets.putAll(RequestRetries.call(retryLimit, () -> awaitOffsets(request(piece, spec, isolation))));
        }
        return offsets;
    }

    private Map<TopicPartition, Long> awaitOffsets(Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> answers) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        answers.forEach((partition, answer) -> {
            try {
                offsets.put(partition, await(answer).offset());
            } catch (KafkaException e) {
                if (!isLeftOut.test(e)) {
                    throw e;
                }
            }
        });
        return offsets;
    }

    /** Does not block. */
    public Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> request(
            Collection<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
        var options = new ListOffsetsOptions(isolation).timeoutMs(timeoutMs);
        return Pieces.send(
                partitions, piece -> admin.listOffsets(Maps.toMap(piece, _ -> spec), options)::partitionResult);
    }

    /** Returns the offsets that a group has committed. Does not wait for open transactions. */
    public Map<TopicPartition, OffsetAndMetadata> committed(String group) {
        return await(requestCommitted(List.of(group)).get(group));
    }

    /** Does not block. */
    public Map<String, KafkaFuture<Map<TopicPartition, OffsetAndMetadata>>> requestCommitted(
            Collection<String> groups) {
        var options = new ListConsumerGroupOffsetsOptions().timeoutMs(timeoutMs);
        return Pieces.send(groups, piece -> {
            var result =
                    admin.listConsumerGroupOffsets(Maps.toMap(piece, _ -> new ListConsumerGroupOffsetsSpec()), options);
            return group -> result.partitionsToOffsetAndMetadata(group)
                    .thenApply(offsets -> Maps.filterValues(offsets, Objects::nonNull));
        });
    }

    /** Has null for a partition in which the share group has not started. */
    public Map<TopicPartition, SharePartitionOffsetInfo> shareStates(String group) {
        return await(requestShareStates(List.of(group)).get(group));
    }

    /** Does not block. */
    public Map<String, KafkaFuture<Map<TopicPartition, SharePartitionOffsetInfo>>> requestShareStates(
            Collection<String> groups) {
        var options = new ListShareGroupOffsetsOptions().timeoutMs(timeoutMs);
        return Pieces.send(
                groups,
                piece -> admin.listShareGroupOffsets(Maps.toMap(piece, _ -> new ListShareGroupOffsetsSpec()), options)
                        ::partitionsToOffsetInfo);
    }
}
