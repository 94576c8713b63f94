package io.millrace.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;

/**
 * Keeps files with records or secrets from the other users of a machine. The group keeps what the umask gives it: Kubernetes volumes,
 * OpenShift and backup agents reach the files through their group.
 */
public final class PrivateFiles {
    private static final String MODE = "unix:mode";
    private static final int OTHERS = 0b111;

    private PrivateFiles() {}

    /** The attributes of a new directory. */
    public static FileAttribute<?>[] directory(Path path) {
        return PosixFiles.permissions(path, "rwxrwx---");
    }

    /** The attributes of a new file. */
    public static FileAttribute<?>[] file(Path path) {
        return PosixFiles.permissions(path, "rw-rw----");
    }

    /**
     * Takes all permissions away from other users. Keeps the set-group-ID bit, which Java's sets of permissions would clear. Does nothing
     * if the path is missing, or is a device or a pipe.
     *
     * @throws IOException if the path belongs to another user, or its file system refuses the change
     */
    public static void closeToOthers(Path path) throws IOException {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")
                || !(Files.isDirectory(path) || Files.isRegularFile(path))) {
            return;
        }
        try {
            if (Files.getAttribute(path, MODE) instanceof Integer mode && (mode & OTHERS) != 0) {
                Files.setAttribute(path, MODE, mode & ~OTHERS);
            }
        } catch (NoSuchFileException deleted) {
            // Nothing is left to protect.
        }
    }
}
