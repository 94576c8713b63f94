package io.millrace.protocol.records;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.SnappyBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import net.jpountz.lz4.LZ4Exception;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/**
 * Decompresses all records of a small batch at once. Its buffer and the contexts of the codecs serve one batch after the other.
 *
 * <p>It reads only the usual form of each codec, and nothing that Kafka's Java consumer cannot read. It declines everything else without a
 * reason: {@link RecordStream} then decides whether the batch is valid. Used by one thread between {@link #borrow} and {@link #close}.
 */
public final class BatchDecompressor implements AutoCloseable {
    public static final int BATCH_BYTES_MAX = 512 << 10;
    public static final int DECOMPRESSED_BYTES_MAX = 2 << 20;

    /** The context keeps a buffer as large as the window. Levels up to 19 stay within this. */
    private static final int ZSTD_WINDOW_BYTES_MAX = 8 << 20;

    /** Magic, the method deflate, and no optional fields. Source: RFC 1952. */
    private static final int GZIP_START = 0x00_08_8b_1f;

    private static final int GZIP_HEADER_BYTES = 10;
    private static final int GZIP_TRAILER_BYTES = 8;

    private static final Semaphore AVAILABLE =
            new Semaphore(Math.max(4, Runtime.getRuntime().availableProcessors()));
    /** The last one returned is used first, so there are only as many as have been needed at the same time. */
    private static final Deque<BatchDecompressor> IDLE = new ConcurrentLinkedDeque<>();

    private final ByteBuffer output = ByteBuffer.allocateDirect(DECOMPRESSED_BYTES_MAX);
    private @Nullable ByteBuffer directInput;
    private @Nullable Inflater inflater;
    private @Nullable ZstdDecompressCtx zstd;

    private BatchDecompressor() {}

    /** Returns null if all decompressors of the process are in use. Never waits. */
    public static @Nullable BatchDecompressor borrow() {
        if (!AVAILABLE.tryAcquire()) {
            return null;
        }
        BatchDecompressor idle = IDLE.pollFirst();
        return idle == null ? new BatchDecompressor() : idle;
    }

    /**
     * Returns the records from 0 to the limit, valid until the next call. Returns null if it declines the batch.
     *
     * @param batch a compressed batch between position and limit, of at most {@link #BATCH_BYTES_MAX}
     * @param bytesMax a batch with more bytes of records is declined. At most {@link #DECOMPRESSED_BYTES_MAX}
     */
    public @Nullable ByteBuffer decompress(ByteBuffer batch, int bytesMax) {
        ByteBuffer input = direct(batch.slice(
                batch.position() + RecordBatchFormat.RECORDS, batch.remaining() - RecordBatchFormat.RECORDS));
        output.clear().limit(bytesMax);
        try {
            boolean isComplete =
                    switch (CompressionType.forId(RecordBatchFormat.compressionId(batch, batch.position()))) {
                        case GZIP -> readGzip(input.order(ByteOrder.LITTLE_ENDIAN));
                        case SNAPPY -> readSnappy(input);
                        case LZ4 -> Lz4Frame.decompress(input.order(ByteOrder.LITTLE_ENDIAN), output);
                        case ZSTD -> readZstd(input);
                        case NONE -> throw new IllegalArgumentException("The batch is not compressed");
                    };
            return isComplete ? output.flip() : null;
        } catch (DataFormatException | IOException | LZ4Exception | ZstdException leftToRecordStream) {
            return null;
        } catch (LinkageError | SnappyError noNativeLibrary) {
            return null; // RecordStream fails for the same reason, and names it
        }
    }

    /** Snappy and zstd need both buffers outside the heap. Requests from the network are there already. */
    private ByteBuffer direct(ByteBuffer input) {
        if (input.isDirect()) {
            return input;
        }
        if (directInput == null) {
            directInput = ByteBuffer.allocateDirect(BATCH_BYTES_MAX);
        }
        return directInput.clear().put(input).flip().slice();
    }

    private boolean readGzip(ByteBuffer input) throws DataFormatException {
        if (input.limit() < GZIP_HEADER_BYTES + GZIP_TRAILER_BYTES || input.getInt(0) != GZIP_START) {
            return false;
        }
        if (inflater == null) {
            inflater = new Inflater(true);
        }
        try {
            inflater.setInput(input.position(GZIP_HEADER_BYTES));
            int size = inflater.inflate(output);
            if (!inflater.finished() || input.remaining() != GZIP_TRAILER_BYTES) {
                return false;
            }
            CRC32 crc = new CRC32();
            crc.update(output.slice(0, size));
            return input.getInt() == (int) crc.getValue() && input.getInt() == size;
        } finally {
            inflater.reset(); // also drops the reference to the request
        }
    }

    private boolean readSnappy(ByteBuffer input) throws IOException {
        SnappyBlocks blocks = new SnappyBlocks(input, 0);
        while (blocks.next()) {
            int size = blocks.decompressedSize();
            // The library writes as many bytes as the block claims, whatever room there is.
            if (size < 0 || size > output.remaining()) {
                return false;
            }
            Snappy.uncompress(input.slice(blocks.position(), blocks.size()), output.slice());
            output.position(output.position() + size);
        }
        return blocks.wasOneFrame();
    }

    /**
     * Decodes as a stream, like consumers: zstd's decoder for whole frames accepts blocks and windows that are too large for them. So does a
     * context that has kept a larger buffer, if a frame refers to bytes outside its window. Therefore all records have to fit the window.
     */
    private boolean readZstd(ByteBuffer input) {
        long windowBytes = ZstdFrames.largestWindowBytes(input, 0);
        if (windowBytes > ZSTD_WINDOW_BYTES_MAX) {
            return false;
        }
        if (zstd == null) {
            zstd = new ZstdDecompressCtx();
        }
        zstd.reset();
        // With room for the whole frame in the first call, zstd would switch to that decoder.
        boolean isComplete = zstd.decompressDirectByteBufferStream(output.slice(0, 0), input)
                || zstd.decompressDirectByteBufferStream(output, input);
        return isComplete && !input.hasRemaining() && output.position() <= windowBytes;
    }

    /** Returns the decompressor for the next batch. */
    @Override
    public void close() {
        IDLE.addFirst(this);
        AVAILABLE.release();
    }
}
