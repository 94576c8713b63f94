package io.millrace.quorum.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The empty file {@code returned} in the metadata directory: the cluster removed this broker, or its metadata was recovered. The cluster may have lost
 * metadata in between. So logs that its metadata does not assign to it may be the last of their partitions, and are kept aside instead of deleted.
 */
public final class RejoinedFile {
    private static final String NAME = "returned";

    private RejoinedFile() {}

    /** Returns when the file is durable. */
    public static void create(Path metaDirectory) throws IOException {
        new MetadataDirectory(metaDirectory).replace(file(metaDirectory), ByteBuffer.allocate(0));
    }

    public static boolean exists(Path metaDirectory) {
        return Files.exists(file(metaDirectory));
    }

    public static void delete(Path metaDirectory) throws IOException {
        Files.deleteIfExists(file(metaDirectory));
    }

    private static Path file(Path metaDirectory) {
        return metaDirectory.resolve(NAME);
    }
}
