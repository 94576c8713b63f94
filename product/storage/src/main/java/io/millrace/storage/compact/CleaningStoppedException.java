package io.millrace.storage.compact;

import java.io.IOException;

/** A log cannot be compacted at the moment. A later attempt may succeed. */
final class CleaningStoppedException extends IOException {
    private static final long serialVersionUID = 1;

    CleaningStoppedException(String message) {
        super(message);
    }
}
