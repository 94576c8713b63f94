package io.millrace.system;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes small files and creates directories. When a method returns, its result survives a power loss. */
public final class DurableFiles {
    public static final String TEMPORARY = ".tmp";

    private DurableFiles() {}

    /**
     * Creates or replaces a file atomically: after a crash it has either the old contents or the new ones.
     *
     * @param attributes of the new file, such as its permissions
     */
    public static void write(Path file, ByteBuffer contents, FileAttribute<?>... attributes) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY);
        Files.deleteIfExists(temporary);
        try (FileChannel channel = OsError.whenFilesCanBeOpened(() -> FileChannel.open(
                temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes))) {
            while (contents.hasRemaining()) {
                channel.write(contents);
            }
            channel.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        @Nullable Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            flush(directory);
        }
    }

    /** Flushes the contents of a file, or the names in a directory. */
    public static void flush(Path fileOrDirectory) throws IOException {
        OsError.whenFilesCanBeOpened(() -> {
            PosixFiles.flush(fileOrDirectory);
            return fileOrDirectory;
        });
    }

    /**
     * Creates the directory and its missing parents. The name of an existing directory is flushed, too: an earlier process may have created
     * the directory and have been killed before it flushed the name.
     *
     * @param attributes of the directory itself, if it is new
     */
    public static void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        @Nullable Path parent = directory.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            if (parent != null) {
                createDirectory(parent);
            }
            Files.createDirectories(directory, attributes);
        }
        // if this user cannot write to the parent, no earlier process of this user has created anything there
        if (parent != null && Files.isWritable(parent)) {
            flush(parent);
        }
    }

    /** Moves files or directories into a new directory beside them. */
    public static void moveInto(Path directory, List<Path> files) throws IOException {
        createDirectory(directory);
        for (Path file : files) {
            Files.move(file, directory.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        flush(directory);
        flush(directory.toAbsolutePath().resolveSibling(""));
    }
}
