package io.millrace.storage.segment;

import java.io.IOException;

/** Thrown if the disk fails while a rebuilt index is written. Unlike a failed read, that takes the log directory offline at once. */
public final class IndexWriteException extends IOException {
    private static final long serialVersionUID = 1;

    IndexWriteException(IOException cause) {
        super("Cannot write a rebuilt index: " + cause.getMessage(), cause);
    }
}
