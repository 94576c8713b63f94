package io.millrace.cli.bench;

import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The most that a measurement writes. Retention could not protect the disks, because brokers apply it only every five minutes.
 *
 * @param reason completes a sentence about the size
 */
record TopicSizeLimit(long bytes, String reason) {
    private static final long MEGABYTE = 1_000_000;
    private static final long BYTES_FOR_UNKNOWN_DISKS = 1_000 * MEGABYTE;

    /** Counts all replicas against the fullest log directory, because brokers may share a disk. */
    static TopicSizeLimit of(OptionalLong freeBytes, int replicas, @Nullable Integer megabytesMax) {
        long allowed = freeBytes.orElse(Long.MAX_VALUE) / 4 / replicas;
        if (megabytesMax != null && megabytesMax * MEGABYTE <= allowed) {
            return new TopicSizeLimit(megabytesMax * MEGABYTE, "as --max-megabytes says");
        }
        return freeBytes.isPresent()
                ? new TopicSizeLimit(allowed, "with all replicas a quarter of the free disk space")
                : new TopicSizeLimit(
                        BYTES_FOR_UNKNOWN_DISKS,
                        "because the brokers do not tell this user their free disk space. --max-megabytes allows more");
    }

    String sentence() {
        return String.format(Locale.ROOT, "The topic may have %,d MB, %s.", bytes / MEGABYTE, reason);
    }
}
