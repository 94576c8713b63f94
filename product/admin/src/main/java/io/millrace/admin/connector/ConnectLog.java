package io.millrace.admin.connector;

import io.millrace.broker.api.Await;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.LeaderClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Reads and appends to the partition of a topic of Kafka Connect, at its leader. The methods block. Safe for any thread. */
record ConnectLog(Supplier<ClusterImage> image, BrokerRequests brokers, TopicPartition id) {
    private static final short FETCH_VERSION = 12;
    private static final int FETCH_BYTES = 1 << 20;
    private static final int APPEND_TIMEOUT_MS = 8_000;

    /** @param value null for a tombstone */
    record Entry(String key, @Nullable ByteBuffer value, long timestampMs) {}

    /** @param isAtEnd whether the partition has no further records */
    record Page(List<Entry> entries, long nextOffset, boolean isAtEnd) {}

    /** Empty before the first worker has started. */
    Optional<TopicImage> topic() {
        return image.get().topic(id.topic());
    }

    OptionalInt leader() {
        return topic().stream()
                .map(topic -> topic.partitions().get(id.partition()))
                .filter(PartitionImage::hasLeader)
                .mapToInt(PartitionImage::leader)
                .findFirst();
    }

    private int requireLeader() {
        return leader().orElseThrow(() -> unavailable("it has no leader", null));
    }

    /** Returns the offset of the record. */
    long append(String key, ByteBuffer value) {
        var batch = MemoryRecords.withRecords(
                Compression.NONE,
                new SimpleRecord(System.currentTimeMillis(), ByteBuffer.wrap(Utils.utf8(key)), value));
        var result = await(new LeaderClient(brokers, requireLeader())
                        .produce(id.topic(), Map.of(id.partition(), batch), APPEND_TIMEOUT_MS))
                .values()
                .iterator()
                .next();
        require(result.errorCode());
        return result.baseOffset();
    }

    long startOffset() {
        var result = await(new LeaderClient(brokers, requireLeader())
                        .listOffsets(List.of(id), ListOffsetsRequest.EARLIEST_TIMESTAMP))
                .values()
                .iterator()
                .next();
        require(result.errorCode());
        return result.offset();
    }

    /** Empty if the offset is out of range. Skips compressed batches, which workers do not write, and whose size has no limit. */
    Optional<Page> read(long offset, int waitMs) {
        var request = LeaderClient.fetchRequest(Map.of(id, offset), FETCH_BYTES, waitMs)
                .setMinBytes(1);
        var response =
                await(brokers.send(requireLeader(), ApiKeys.FETCH, FETCH_VERSION, request, new FetchResponseData()));
        PartitionData data = LeaderClient.results(response).get(id);
        if (data == null) {
            throw unavailable("its leader has rejected the fetch", null);
        }
        if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
            return Optional.empty();
        }
        require(data.errorCode());
        List<Entry> entries = new ArrayList<>();
        long next = offset;
        for (var batch :
                MemoryRecords.readableRecords(LeaderClient.records(data)).batches()) {
            next = batch.nextOffset();
            if (batch.isCompressed() || batch.isControlBatch()) {
                continue;
            }
            for (var record : batch) {
                if (record.offset() >= offset && record.hasKey()) {
                    entries.add(new Entry(
                            Utils.utf8(record.key()),
                            record.hasValue() ? ByteBuffer.wrap(Utils.toArray(record.value())) : null,
                            record.timestamp()));
                }
            }
        }
        return Optional.of(new Page(entries, next, next == offset || next >= data.highWatermark()));
    }

    private void require(short errorCode) {
        if (errorCode != Errors.NONE.code()) {
            throw unavailable(Errors.forCode(errorCode).name(), null);
        }
    }

    private <T> T await(CompletableFuture<T> response) {
        try {
            return Await.response(response);
        } catch (IOException e) {
            throw unavailable(e.getMessage(), e);
        }
    }

    private BrokerNotAvailableException unavailable(@Nullable String reason, @Nullable Throwable cause) {
        return new BrokerNotAvailableException(
                "Cannot use the topic " + id.topic() + ": " + reason + ". Run 'millrace doctor'", cause);
    }
}
