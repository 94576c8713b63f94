package io.millrace.replication.validation;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStream;
import io.millrace.protocol.RecordBatchFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.Utils;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyOutputStream;

/** Compresses records as the libraries of different clients do, and builds frames that no library writes. */
final class CompressedForms {
    private CompressedForms() {}

    interface Encoder {
        OutputStream wrap(OutputStream out) throws IOException;
    }

    /** The forms that clients send. */
    enum Usual {
        GZIP(CompressionType.GZIP),
        SNAPPY_STREAM(CompressionType.SNAPPY),
        SNAPPY_BLOCK(CompressionType.SNAPPY),
        LZ4(CompressionType.LZ4),
        LZ4_WITH_ALL_OPTIONS(CompressionType.LZ4),
        ZSTD_STREAM(CompressionType.ZSTD),
        ZSTD_WITH_SIZE(CompressionType.ZSTD),
        ZSTD_WITH_CHECKSUM(CompressionType.ZSTD);

        private final CompressionType codec;

        Usual(CompressionType codec) {
            this.codec = codec;
        }

        CompressionType codec() {
            return codec;
        }

        byte[] compress(byte[] records) {
            return switch (this) {
                case GZIP -> encode(records, GZIPOutputStream::new);
                case SNAPPY_STREAM -> encode(records, SnappyOutputStream::new);
                case SNAPPY_BLOCK -> snappyBlock(records);
                case LZ4 -> encode(records, out -> new LZ4FrameOutputStream(out, BLOCKSIZE.SIZE_64KB));
                case LZ4_WITH_ALL_OPTIONS ->
                    encode(
                            records,
                            out -> new LZ4FrameOutputStream(
                                    out,
                                    BLOCKSIZE.SIZE_4MB,
                                    records.length,
                                    Bits.BLOCK_INDEPENDENCE,
                                    Bits.BLOCK_CHECKSUM,
                                    Bits.CONTENT_SIZE,
                                    Bits.CONTENT_CHECKSUM));
                case ZSTD_STREAM -> encode(records, ZstdOutputStream::new);
                case ZSTD_WITH_SIZE -> Zstd.compress(records);
                case ZSTD_WITH_CHECKSUM -> encode(records, out -> new ZstdOutputStream(out).setChecksum(true));
            };
        }

        ByteBuffer batch(ByteBuffer plain) {
            return withPayload(plain, codec, compress(records(plain)));
        }
    }

    static byte[] encode(byte[] records, Encoder encoder) {
        var bytes = new ByteArrayOutputStream();
        try (OutputStream out = encoder.wrap(bytes)) {
            out.write(records);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static byte[] snappyBlock(byte[] records) {
        try {
            return Snappy.compress(records);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] records(ByteBuffer plain) {
        return Utils.toArray(plain.duplicate().position(RecordBatchFormat.RECORDS));
    }

    /** Returns the header of an uncompressed batch with other contents, in direct memory like a request. */
    static ByteBuffer withPayload(ByteBuffer plain, CompressionType codec, byte[] payload) {
        ByteBuffer batch = ByteBuffer.allocateDirect(RecordBatchFormat.RECORDS + payload.length)
                .put(plain.slice(0, RecordBatchFormat.RECORDS))
                .put(payload)
                .flip();
        return TestBatches.withChecksum(
                batch.putInt(RecordBatchFormat.LENGTH, batch.limit() - RecordBatchFormat.LOG_OVERHEAD)
                        .putShort(RecordBatchFormat.ATTRIBUTES, codec.id));
    }

    /** @param descriptor flags and block size code, to which the right checksum is added */
    static byte[] lz4Frame(String descriptor, byte[]... blocks) {
        byte[] fields = hex(descriptor);
        byte checksum = (byte) (XXHashFactory.safeInstance().hash32().hash(fields, 0, fields.length, 0) >> 8);
        return join(hex("04224d18"), fields, new byte[] {checksum}, join(blocks), new byte[4]);
    }

    static byte[] lz4StoredBlock(byte[] contents) {
        return join(littleEndian(contents.length | Integer.MIN_VALUE, 4), contents);
    }

    /** @param window the descriptor: 0x00 is 1 KB, and each 0x08 doubles it */
    static byte[] zstdFrameWithOneStoredBlock(int window, byte[] contents) {
        return join(hex("28b52ffd00"), new byte[] {(byte) window}, littleEndian(contents.length << 3 | 1, 3), contents);
    }

    private static byte[] littleEndian(int value, int bytes) {
        return Arrays.copyOf(
                ByteBuffer.allocate(4)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(value)
                        .array(),
                bytes);
    }

    static byte[] hex(String text) {
        return HexFormat.of().parseHex(text);
    }

    static byte[] join(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }
}
