package io.millrace.system;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** The file operations that throw on Windows, with the nearest behaviour that it has. */
public final class PosixFiles {
    private PosixFiles() {}

    /** Flushes the contents of a file, or the names in a directory. Java cannot open a directory on Windows, so that is left out there. */
    public static void flush(Path fileOrDirectory) throws IOException {
        if (isPosix(fileOrDirectory) || !Files.isDirectory(fileOrDirectory)) {
            try (FileChannel channel = FileChannel.open(fileOrDirectory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /**
     * Returns the attributes that create a file with permissions. On Windows there are none: the file inherits the ACL of its directory.
     *
     * @param permissions such as "rw-------"
     */
    public static FileAttribute<?>[] permissions(Path file, String permissions) {
        return isPosix(file)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
