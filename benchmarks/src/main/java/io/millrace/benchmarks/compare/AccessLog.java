package io.millrace.benchmarks.compare;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The access log of a web service, cut into the values of records. Each value goes on where the last one ended, so that batches compress as
 * those of a log shipper do. Used by one thread.
 */
final class AccessLog {
    /** More than any batch holds, so that compression finds no repeated lines. */
    private static final int LINES = 40_000;

    private static final int HOSTS = 30;
    private static final int ITEMS = 100_000;
    private static final int RESPONSE_BYTES_MAX = 1_000;

    private final ByteBuffer unread;

    AccessLog(long seed) {
        var random = new Random(seed);
        unread = StandardCharsets.US_ASCII.encode(
                Stream.generate(() -> line(random)).limit(LINES).collect(Collectors.joining()));
    }

    private static String line(Random random) {
        return "severity=info method=GET host=web-" + random.nextInt(HOSTS) + " trace="
                + Long.toHexString(random.nextLong()) + " url=/items/" + random.nextInt(ITEMS) + " status=200 bytes="
                + random.nextInt(RESPONSE_BYTES_MAX) + "\n";
    }

    /** Returns the next part of the log. Its last eight bytes are replaced by a time. */
    byte[] nextValue(int bytes, long dueNanos) {
        if (unread.remaining() < bytes) {
            unread.rewind();
        }
        byte[] value = new byte[bytes];
        unread.get(value);
        ByteBuffer.wrap(value).putLong(bytes - Long.BYTES, dueNanos);
        return value;
    }

    /** Returns the time that {@link #nextValue} has put into a value. */
    static long dueNanos(ByteBuffer value) {
        return value.getLong(value.limit() - Long.BYTES);
    }
}
