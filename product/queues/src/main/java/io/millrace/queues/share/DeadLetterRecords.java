package io.millrace.queues.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.LoadedBatch;
import io.millrace.queues.delivery.DeadLetters;
import io.millrace.queues.share.DeadLetterBatches.Letter;
import io.millrace.remote.read.ReadRequest;
import io.millrace.remote.read.TieredReads;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.SliceCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * Builds the records of a dead-letter topic with Kafka's headers, which name the topic, partition and offset of the
 * original record, the group, and why it was given up (KIP-1191). A deleted record gets a letter without contents, and
 * one that cannot be copied gets none. Reads from disk, and waits for memory.
 */
record DeadLetterRecords(
        String groupId,
        String topic,
        Partition partition,
        TieredReads reads,
        DeadLetters letters,
        Map<Long, String> reasons) {
    /** Says why a letter lacks key, value and headers of its record. */
    private static final String OMITTED_HEADER = "millrace.copy.omitted";

    /** Has the reason that the worker has given. */
    private static final String REASON_HEADER = "millrace.dlq.reason";

    private static final int CHECK_BYTES = 32 << 10;

    /** Short, because other partitions wait for the thread. The download goes on for the next attempt. */
    private static final long DOWNLOAD_WAIT_MS = 2_000;

    private static final String DELETED = "The record has been deleted from its topic.";
    private static final String TOO_LARGE = "It does not fit into a batch of the dead-letter topic."
            + " Raise its max.message.bytes, and the heap to eight times that.";

    /** Adds letters that only name their records, until the batches are full. */
    void addReferences(DeadLetterBatches batches) throws IOException {
        while (wantsMore(batches, letters.lastOffset())) {
            if (!batches.add(new Letter(null, null, context(batches.nextOffset()), false), CompressionType.NONE)) {
                batches.skip(TOO_LARGE);
            }
        }
    }

    /** Adds letters for deleted records, up to an offset or until the batches are full. */
    private void omit(DeadLetterBatches batches, long lastOffset) throws IOException {
        while (wantsMore(batches, lastOffset)) {
            List<Header> headers = context(batches.nextOffset());
            headers.add(new RecordHeader(OMITTED_HEADER, DELETED.getBytes(UTF_8)));
            var _ = batches.add(new Letter(null, null, headers, true), CompressionType.NONE);
        }
    }

    private boolean wantsMore(DeadLetterBatches batches, long lastOffset) {
        return !batches.isFull() && batches.nextOffset() <= Math.min(lastOffset, letters.lastOffset());
    }

    /** Adds letters with key, value and headers of their records, until the batches are full. */
    void addCopies(DeadLetterBatches batches) throws IOException {
        while (wantsMore(batches, letters.lastOffset())) {
            LogSlice slice;
            try {
                LogPosition limit = partition.limit(IsolationLevel.READ_UNCOMMITTED);
                slice = reads.await(
                        Objects.requireNonNull(partition.logIfOpen()),
                        ReadRequest.oneBatch(batches.nextOffset(), limit, true),
                        DOWNLOAD_WAIT_MS);
            } catch (OffsetOutOfRangeException deleted) {
                omit(batches, batches.nextOffset());
                continue;
            }
            try {
                copyFirstBatch(slice, batches);
            } finally {
                slice.release();
            }
        }
    }

    private void copyFirstBatch(LogSlice slice, DeadLetterBatches batches) throws IOException {
        if (slice.sizeInBytes() < RecordBatchFormat.HEADER_SIZE) {
            omit(batches, batches.nextOffset());
            return;
        }
        if (!new SliceCheck(slice, CHECK_BYTES).isIntactBefore(1)) {
            throw new IOException("The batch at offset " + batches.nextOffset() + " does not match its checksum");
        }
        ByteBuffer header = read(slice, RecordBatchFormat.HEADER_SIZE);
        int size = RecordBatchFormat.sizeInBytes(header, 0);
        long lastOffset = Math.max(batches.nextOffset(), RecordBatchFormat.lastOffset(header, 0));
        try (LoadedBatch loaded =
                LoadedBatch.withRecords(size, (_, headerBytes) -> 3 * headerBytes, () -> read(slice, size))) {
            copy(MemoryRecords.readableRecords(loaded.bytes()).firstBatch(), batches);
            omit(batches, lastOffset);
        } catch (RecordTooLargeException | InvalidRecordException | CorruptRecordException e) {
            while (wantsMore(batches, lastOffset)) {
                batches.skip(e.getMessage() + '.');
            }
        }
    }

    private static ByteBuffer read(LogSlice slice, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        slice.copyTo(bytes, 0);
        return bytes.flip();
    }

    private void copy(RecordBatch batch, DeadLetterBatches batches) throws IOException {
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (wantsMore(batches, letters.lastOffset()) && records.hasNext()) {
                Record original = records.next();
                omit(batches, original.offset() - 1);
                if (wantsMore(batches, original.offset()) && !batches.add(letter(original), batch.compressionType())) {
                    batches.skip(TOO_LARGE);
                }
            }
        }
    }

    /** The record may be an earlier dead letter, whose context is replaced. */
    private Letter letter(Record original) {
        List<Header> context = context(original.offset());
        Stream<Header> own = Stream.of(original.headers())
                .filter(header -> !header.key().equals(REASON_HEADER))
                .filter(header ->
                        context.stream().noneMatch(added -> added.key().equals(header.key())));
        return new Letter(
                original.key(),
                original.value(),
                Stream.concat(own, context.stream()).toList(),
                false);
    }

    private List<Header> context(long offset) {
        List<Header> headers = new ArrayList<>(List.of(
                header("topic", topic),
                header("partition", Integer.toString(partition.id().partition())),
                header("offset", Long.toString(offset)),
                header("group", groupId),
                header("delivery.count", Integer.toString(letters.deliveryCount())),
                header(
                        "message",
                        letters.isRejected()
                                ? "Offset rejected by client."
                                : "Offset delivery count exceeded the threshold."),
                new RecordHeader(
                        DeadLetterOrigin.TOPIC_ID_HEADER,
                        partition.id().topicId().toString().getBytes(UTF_8))));
        String reason = reasons.get(offset);
        if (reason != null) {
            headers.add(new RecordHeader(REASON_HEADER, reason.getBytes(UTF_8)));
        }
        return headers;
    }

    private static Header header(String name, String value) {
        return new RecordHeader(DeadLetterOrigin.HEADER_PREFIX + name, value.getBytes(UTF_8));
    }
}
