package io.millrace.storage.inspect;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown for a path without a log. */
public final class NotALogException extends IOException {
    private static final long serialVersionUID = 1;

    NotALogException(Path path) {
        super(path + " is neither a log directory nor a log nor a file of one");
    }
}
