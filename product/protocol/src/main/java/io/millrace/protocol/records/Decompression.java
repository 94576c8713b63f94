package io.millrace.protocol.records;

import com.google.common.base.Throwables;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.SnappyBlocks;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/** Opens the decompressed records of a batch. */
final class Decompression {
    /** An LZ4 frame of a few bytes can ask for a buffer of 4 MB. The collector frees these before the heap is full. */
    private static final ThreadLocal<SoftReference<BufferSupplier>> BUFFERS =
            ThreadLocal.withInitial(() -> new SoftReference<>(BufferSupplier.create()));

    private static final Logger LOG = LoggerFactory.getLogger(Decompression.class);
    private static final AtomicBoolean REPORTED_LIBRARY = new AtomicBoolean();

    private Decompression() {}

    /** The calling thread must also read and close the stream. */
    static InputStream open(ByteBuffer batch) {
        ByteBuffer records = batch.duplicate().position(batch.position() + RecordBatchFormat.RECORDS);
        try {
            CompressionType type = CompressionType.forId(RecordBatchFormat.compressionId(batch, batch.position()));
            return type == CompressionType.SNAPPY
                    ? new SnappyInput(records)
                    : Compression.of(type).build().wrapForInput(records, RecordBatchFormat.MAGIC_V2, buffers());
        } catch (RuntimeException broken) {
            throw failed(broken);
        }
    }

    /** Decompressors throw many types of exceptions for corrupt data. */
    static CorruptRecordException failed(Exception cause) {
        boolean lacksLibrary = Throwables.getCausalChain(cause).stream()
                .anyMatch(each -> each instanceof LinkageError || each instanceof SnappyError);
        if (lacksLibrary && !REPORTED_LIBRARY.getAndSet(true)) {
            LOG.error(
                    "Cannot load the native library of zstd or Snappy, so such batches are refused. Name a directory that allows execution with MILLRACE_JAVA_OPTS=-Djava.io.tmpdir=DIR",
                    cause);
        }
        Throwable root = Throwables.getRootCause(cause);
        String reason = Objects.requireNonNullElse(root.getMessage(), "the data ends too early");
        return new CorruptRecordException("The records cannot be decompressed: " + reason, cause);
    }

    private static BufferSupplier buffers() {
        BufferSupplier buffers = BUFFERS.get().get();
        if (buffers == null) {
            buffers = BufferSupplier.create();
            BUFFERS.set(new SoftReference<>(buffers));
        }
        return buffers;
    }

    /** The library's own stream needs up to four times the size of a single block. */
    private static final class SnappyInput extends InputStream {
        private final ByteBuffer data;
        private final SnappyBlocks blocks;
        private byte[] compressed = new byte[0];
        private ByteBuffer block = ByteBuffer.allocate(0);

        SnappyInput(ByteBuffer data) {
            this.data = data;
            this.blocks = new SnappyBlocks(data, data.position());
        }

        @Override
        public int read() throws IOException {
            return hasMore() ? block.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int at, int lengthMax) throws IOException {
            if (!hasMore()) {
                return -1;
            }
            int length = Math.min(lengthMax, block.remaining());
            block.get(into, at, length);
            return length;
        }

        private boolean hasMore() throws IOException {
            while (!block.hasRemaining() && blocks.next()) {
                try {
                    decompressBlock();
                } catch (LinkageError | SnappyError noNativeLibrary) {
                    throw new IOException(noNativeLibrary);
                }
            }
            return block.hasRemaining();
        }

        private void decompressBlock() throws IOException {
            int size = blocks.decompressedSize();
            if (size < 0) {
                throw new IOException("a Snappy block has an invalid size");
            }
            if (block.capacity() < size) {
                block = ByteBuffer.allocate(0); // frees the smaller one first
                block = ByteBuffer.allocate(size);
            }
            if (data.hasArray()) {
                Snappy.uncompress(
                        data.array(), data.arrayOffset() + blocks.position(), blocks.size(), block.array(), 0);
            } else {
                if (compressed.length < blocks.size()) {
                    compressed = new byte[0];
                    compressed = new byte[blocks.size()];
                }
                data.get(blocks.position(), compressed, 0, blocks.size());
                Snappy.uncompress(compressed, 0, blocks.size(), block.array(), 0);
            }
            block.clear().limit(size);
        }
    }
}
