package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if another broker holds the lock of a log directory. */
public final class DirectoryInUseException extends IOException {
    private static final long serialVersionUID = 1;

    public DirectoryInUseException(Path lockFile) {
        super("the data directory " + lockFile.getParent() + " is in use by another broker (it holds "
                + lockFile.getFileName() + ")");
    }
}
