package io.millrace.protocol.records;

import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/**
 * Decompresses one LZ4 frame with independent blocks. Source: LZ4 Frame Format Description. Little-endian.
 *
 * <pre>
 * frame   magic: 4  flags: 1  block size code: 1  content size: 0 or 8  header checksum: 1  blocks  zero: 4  content checksum: 0 or 4
 * block   size: 4, whose highest bit marks uncompressed data  data  checksum: 0 or 4
 * </pre>
 *
 * <p>Like Kafka, it compares neither the content size nor the content checksum.
 */
final class Lz4Frame {
    private static final LZ4SafeDecompressor BLOCKS =
            LZ4Factory.fastestInstance().safeDecompressor();
    private static final XXHash32 CHECKSUMS = XXHashFactory.fastestInstance().hash32();

    private static final int MAGIC = 0x184D2204;
    private static final int FLAGS = 4;
    private static final int BLOCK_SIZE_CODE = 5;
    private static final int FRAME_BYTES_MIN = 15;

    private static final int VERSION_1_WITH_INDEPENDENT_BLOCKS = 0x60;
    private static final int HAS_BLOCK_CHECKSUMS = 0x10;
    private static final int HAS_CONTENT_SIZE = 0x08;
    private static final int HAS_CONTENT_CHECKSUM = 0x04;
    private static final int OPTIONS = HAS_BLOCK_CHECKSUMS | HAS_CONTENT_SIZE | HAS_CONTENT_CHECKSUM;

    /** The codes are 0x40 for 64 KB to 0x70 for 4 MB. */
    private static final int SMALLEST_CODE = 0x40;

    private static final int CODE_STEPS = 0x30;
    private static final int SMALLEST_BLOCK_BYTES = 64 << 10;

    private Lz4Frame() {}

    /**
     * Appends the contents of a frame that fills the little-endian input from 0 to its limit. Returns false for any other input.
     *
     * @throws net.jpountz.lz4.LZ4Exception if a block is invalid, or does not fit the output
     */
    static boolean decompress(ByteBuffer input, ByteBuffer output) {
        if (input.limit() < FRAME_BYTES_MIN || input.getInt(0) != MAGIC) {
            return false;
        }
        int flags = input.get(FLAGS);
        int code = input.get(BLOCK_SIZE_CODE);
        int headerChecksum = headerChecksumIndex(flags);
        if ((flags & ~OPTIONS) != VERSION_1_WITH_INDEPENDENT_BLOCKS
                || (code & ~CODE_STEPS) != SMALLEST_CODE
                || input.get(headerChecksum) != (byte) (CHECKSUMS.hash(input, FLAGS, headerChecksum - FLAGS, 0) >> 8)) {
            return false;
        }
        int blockBytesMax = SMALLEST_BLOCK_BYTES << (2 * ((code & CODE_STEPS) >> 4));
        input.position(headerChecksum + 1);
        while (input.remaining() >= Integer.BYTES) {
            int header = input.getInt();
            if (header == 0) {
                return input.remaining() == checksumBytes(flags, HAS_CONTENT_CHECKSUM);
            }
            if (!readBlock(input, header, blockBytesMax, (flags & HAS_BLOCK_CHECKSUMS) != 0, output)) {
                return false;
            }
        }
        return false;
    }

    /** Returns true if the valid frame at index 0 of the little-endian input ends at its limit. Decompresses nothing. */
    static boolean fills(ByteBuffer input) {
        int flags = input.get(FLAGS);
        long at = headerChecksumIndex(flags) + 1L;
        while (at + Integer.BYTES <= input.limit()) {
            int header = input.getInt((int) at);
            at += Integer.BYTES;
            if (header == 0) {
                return at + checksumBytes(flags, HAS_CONTENT_CHECKSUM) == input.limit();
            }
            at += (long) (header & Integer.MAX_VALUE) + checksumBytes(flags, HAS_BLOCK_CHECKSUMS);
        }
        return false;
    }

    private static int headerChecksumIndex(int flags) {
        return BLOCK_SIZE_CODE + 1 + ((flags & HAS_CONTENT_SIZE) == 0 ? 0 : Long.BYTES);
    }

    private static int checksumBytes(int flags, int option) {
        return (flags & option) == 0 ? 0 : Integer.BYTES;
    }

    private static boolean readBlock(
            ByteBuffer input, int header, int blockBytesMax, boolean hasChecksum, ByteBuffer output) {
        int size = header & Integer.MAX_VALUE;
        int start = input.position();
        if (size > blockBytesMax || size > input.remaining() - (hasChecksum ? Integer.BYTES : 0)) {
            return false;
        }
        input.position(start + size);
        if (hasChecksum && input.getInt() != CHECKSUMS.hash(input, start, size, 0)) {
            return false;
        }
        int room = Math.min(blockBytesMax, output.remaining());
        int written = size;
        if (header > 0) {
            written = BLOCKS.decompress(input, start, size, output, output.position(), room);
        } else if (size <= room) {
            output.put(output.position(), input, start, size);
        } else {
            return false;
        }
        output.position(output.position() + written);
        return written > 0; // Kafka's consumer takes an empty block for the end
    }
}
