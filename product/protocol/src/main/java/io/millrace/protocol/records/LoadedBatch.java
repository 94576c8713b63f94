package io.millrace.protocol.records;

import io.millrace.protocol.records.RecordMemory.Lease;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A whole batch on the heap, with the memory to read it reserved in {@link RecordMemory#SHARED} until it is closed. What a batch needs is known only
 * once it is loaded. If that is more than expected, the batch is dropped and loaded again, because nobody may wait while holding memory.
 */
public final class LoadedBatch implements AutoCloseable {
    private static final int MARGIN_BYTES_MIN = 512 << 10;

    private final ByteBuffer bytes;
    private final Lease lease;

    /** Reads a complete batch into a buffer, between position and limit. May be called several times. */
    public interface Source {
        ByteBuffer read() throws IOException;
    }

    private interface Estimate {
        BatchMemory of(ByteBuffer batch) throws IOException;
    }

    private LoadedBatch(ByteBuffer bytes, Lease lease) {
        this.bytes = bytes;
        this.lease = lease;
    }

    /**
     * Loads a batch for a {@link RecordStream}. May wait.
     *
     * @throws org.apache.kafka.common.errors.RecordTooLargeException if the heap is too small for it
     */
    public static LoadedBatch load(int sizeInBytes, Source source) throws IOException {
        return load(sizeInBytes, source, BatchMemory::toStream);
    }

    /** As {@link #load(int, Source)}, for Kafka's streaming iterator, which loads each record and its headers. */
    public static LoadedBatch withRecords(int sizeInBytes, BatchMemory.RecordUse use, Source source)
            throws IOException {
        return load(sizeInBytes, source, batch -> BatchMemory.toIterate(batch, use));
    }

    private static LoadedBatch load(int sizeInBytes, Source source, Estimate estimate) throws IOException {
        BatchMemory reserved =
                new BatchMemory(sizeInBytes, MARGIN_BYTES_MIN + Math.min(sizeInBytes, BatchMemory.LZ4_BLOCK_BYTES_MAX));
        while (true) {
            Lease lease = RecordMemory.SHARED.reserve(reserved);
            boolean kept = false;
            try {
                ByteBuffer batch = source.read();
                BatchMemory need = BatchMemory.toStream(batch).plusHeap(sizeInBytes);
                if (covers(reserved, need)) {
                    need = estimate.of(batch).plusHeap(sizeInBytes);
                }
                kept = covers(reserved, need);
                if (kept) {
                    return new LoadedBatch(batch, lease);
                }
                reserved = need;
            } finally {
                if (!kept) {
                    lease.close();
                }
            }
        }
    }

    private static boolean covers(BatchMemory reserved, BatchMemory need) {
        return need.totalBytes() <= reserved.totalBytes();
    }

    /** The batch between position and limit. It must not be used after {@link #close}. */
    public ByteBuffer bytes() {
        return bytes;
    }

    @Override
    public void close() {
        lease.close();
    }
}
