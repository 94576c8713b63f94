package io.millrace.storage.segment;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if an index does not match its segment. The index is then rebuilt from the batches. */
final class CorruptIndexException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptIndexException(Path file) {
        super("The index " + file + " does not match its segment");
    }

    CorruptIndexException(Path file, IOException cause) {
        super("The index " + file + " cannot be read: " + cause.getMessage(), cause);
    }
}
