package io.millrace.benchmarks;

import java.nio.ByteBuffer;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Creates record batches. The values are 100 random letters each. */
final class BenchmarkBatches {
    static final int RECORD_BYTES = 100;

    private BenchmarkBatches() {}

    /** Creates a batch in direct memory, like the network does. */
    static ByteBuffer batch(String codec, int records, long timestampMs) {
        Random random = new Random(records);
        SimpleRecord[] all = new SimpleRecord[records];
        for (int i = 0; i < records; i++) {
            byte[] value = new byte[RECORD_BYTES];
            for (int at = 0; at < value.length; at++) {
                value[at] = (byte) ('a' + random.nextInt(26));
            }
            all[i] = new SimpleRecord(timestampMs, value);
        }
        ByteBuffer heap =
                MemoryRecords.withRecords(Compression.of(codec).build(), all).buffer();
        return ByteBuffer.allocateDirect(heap.remaining()).put(heap).flip();
    }
}
