package io.millrace.coordinator;

import java.util.Optional;

/** Shows tests of other packages what an {@link UndoLog} has counted. */
public final class UndoLogs {
    private UndoLogs() {}

    public static Optional<String> lastOwner(UndoLog undo) {
        return undo.lastOwner();
    }
}
