package io.millrace.quorum.witness;

import io.millrace.system.Crc32c;
import io.millrace.system.OsError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A few numbers in a file that is overwritten in place. It is smaller than a sector, so a power loss leaves one of its versions. Not
 * thread-safe. Big-endian.
 *
 * <pre>
 *  0  magic   8 bytes of ASCII
 *  8  format  int32, 1
 * 12  values  int64 each
 *     crc     int32: CRC32C of the bytes before it
 * </pre>
 */
final class WitnessFile {
    private static final Logger LOG = LoggerFactory.getLogger(WitnessFile.class);
    private static final int FORMAT = 1;
    private static final int VALUES_OFFSET = 12;

    private final Path path;
    private final String magic;
    private final String fault;
    private boolean isFailing;

    WitnessFile(Path path, String magic) {
        this(path, magic, "lost metadata");
    }

    /** @param fault what the file reveals, for messages */
    WitnessFile(Path path, String magic, String fault) {
        this.fault = fault;
        this.path = path;
        this.magic = magic;
    }

    /** Empty if the file is missing or damaged. It then proves nothing, and the next write replaces it. */
    Optional<LongBuffer> read(int count) throws IOException {
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        if (bytes.limit() == size(count)) {
            long[] values = new long[count];
            bytes.duplicate().position(VALUES_OFFSET).asLongBuffer().get(values);
            if (bytes.equals(encode(values))) {
                return Optional.of(LongBuffer.wrap(values));
            }
        }
        LOG.warn("{} is damaged, so this start may not notice {}. The broker writes it again", path, fault);
        return Optional.empty();
    }

    /** For values that claim more than the earlier ones. If the write fails or is lost, those are still true. */
    void raise(long... values) {
        try {
            write(values, !Files.exists(path));
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn("Cannot write {}, so the next start may not notice {}: {}", path, fault, e.toString());
            }
            isFailing = true;
        }
    }

    void write(long[] values, boolean flush) throws IOException {
        ByteBuffer bytes = encode(values);
        try (FileChannel channel = OsError.whenFilesCanBeOpened(
                () -> FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE))) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.truncate(bytes.limit());
            if (flush) {
                channel.force(false);
            }
        }
    }

    private static int size(int count) {
        return VALUES_OFFSET + count * Long.BYTES + Integer.BYTES;
    }

    private ByteBuffer encode(long[] values) {
        ByteBuffer bytes = ByteBuffer.allocate(size(values.length))
                .put(magic.getBytes(StandardCharsets.US_ASCII))
                .putInt(FORMAT);
        Arrays.stream(values).forEach(bytes::putLong);
        return bytes.putInt(Crc32c.of(bytes.slice(0, bytes.position()))).flip();
    }
}
