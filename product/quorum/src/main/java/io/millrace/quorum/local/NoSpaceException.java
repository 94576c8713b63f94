package io.millrace.quorum.local;

import io.millrace.system.OsError;
import java.io.IOException;

/** The disk is full or a quota is exceeded. Nothing of the rejected write remains, so a later one may succeed. */
final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    NoSpaceException(IOException cause) {
        super(cause.getMessage(), cause);
    }

    static boolean isCausedBy(IOException failure) {
        return OsError.of(failure) == OsError.NO_SPACE;
    }
}
