package io.millrace.security;

import io.millrace.system.DurableFiles;
import io.millrace.system.PosixFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Writes files that only their owner can read, at any time during the write. */
public final class OwnerOnlyFile {
    private OwnerOnlyFile() {}

    /**
     * Replaces the file atomically and durably. Creates its directory if necessary, also accessible to the owner only.
     */
    public static void write(Path file, String text) throws IOException {
        Path directory =
                Objects.requireNonNull(file.toAbsolutePath().getParent(), "the path of a file must have a parent");
        if (!Files.isDirectory(directory)) {
            DurableFiles.createDirectory(directory, PosixFiles.permissions(directory, "rwx------"));
        }
        DurableFiles.write(
                file,
                ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)),
                PosixFiles.permissions(file, "rw-------"));
    }
}
