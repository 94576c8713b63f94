package io.millrace.storage.model;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.Batches;
import io.millrace.storage.Batches.Keyed;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;

/** A batch of a {@link LogModel}. The base offset is -1 until the batch is in the log. */
record ModelBatch(
        long baseOffset, long producerId, int sequence, int epoch, List<Keyed> records, ModelTransactions.Part part) {
    ModelBatch at(long offset) {
        return new ModelBatch(offset, producerId, sequence, epoch, records, part);
    }

    long lastOffset() {
        return baseOffset + records.size() - 1;
    }

    /** Returns the batch with offset and epoch, as a leader sends it. */
    ByteBuffer replicatedBytes() {
        ByteBuffer bytes = bytes();
        RecordBatchFormat.assign(bytes, 0, baseOffset, epoch);
        return bytes;
    }

    ByteBuffer bytes() {
        CompressionType codec = sequence % 3 == 1 ? CompressionType.LZ4 : CompressionType.NONE;
        Compression compression = Compression.of(codec).build();
        return switch (part) {
            case NONE -> Batches.keyed(compression, producerId, sequence, records);
            case RECORDS -> Batches.keyedTransactional(compression, producerId, sequence, records);
            case COMMIT, ABORT ->
                Batches.marker(
                        producerId,
                        0,
                        part == ModelTransactions.Part.COMMIT,
                        records.getFirst().timestampMs());
        };
    }
}
