package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a file is damaged, or of another kind or version than expected. */
public final class CorruptFileException extends IOException {
    private static final long serialVersionUID = 1;

    public CorruptFileException(Path file, String reason) {
        super(file + " is damaged: " + reason);
    }
}
