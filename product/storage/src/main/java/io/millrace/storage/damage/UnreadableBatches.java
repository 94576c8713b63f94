package io.millrace.storage.damage;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordStream;
import io.millrace.protocol.records.UnreadableOffsets;
import io.millrace.storage.segment.BatchCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses the intact batches of a pass, and lists those that consumers cannot read. They are only reported: every replica has the same
 * bytes, so there is nothing to repair. Used by one thread at a time.
 */
final class UnreadableBatches {
    /** Further ranges are only counted. */
    static final int LISTED_MAX = 100;

    private final List<UnreadableOffsets> listed = new ArrayList<>();
    private @Nullable UnreadableOffsets last;
    private long ranges;
    private long decompressedBytes;

    /** The batches of a partition come in the order of their offsets, but a scan may repeat a segment. */
    void check(TopicPartition partition, BatchCursor batch) throws IOException {
        if (RecordBatchFormat.compressionId(batch.header(), batch.headerIndex()) == CompressionType.NONE.id
                || isReported(partition, batch.lastOffset())) {
            return;
        }
        try {
            batch.readRecords(this::skipAll);
        } catch (KafkaException unreadable) {
            add(UnreadableOffsets.of(
                    partition, batch.baseOffset(), batch.lastOffset(), String.valueOf(unreadable.getMessage())));
        }
    }

    private RecordStream skipAll(RecordStream records) throws IOException {
        try {
            records.skipAll();
            return records;
        } finally {
            decompressedBytes += Math.min(records.endPosition(), RecordStream.DECOMPRESSED_BYTES_MAX);
        }
    }

    private boolean isReported(TopicPartition partition, long offset) {
        return last != null
                && last.topic().equals(partition.topic())
                && last.partition() == partition.partition()
                && offset <= last.lastOffset();
    }

    private void add(UnreadableOffsets batch) {
        Optional<UnreadableOffsets> joined = last == null ? Optional.empty() : last.joinedWith(batch);
        UnreadableOffsets range = joined.orElse(batch);
        last = range;
        ranges += joined.isPresent() ? 0 : 1;
        if (ranges <= LISTED_MAX) {
            if (joined.isPresent()) {
                listed.removeLast();
            }
            listed.add(range);
        }
    }

    long ranges() {
        return ranges;
    }

    List<UnreadableOffsets> listed() {
        return List.copyOf(listed);
    }

    long decompressedBytes() {
        return decompressedBytes;
    }
}
