package io.millrace.remote.history;

import java.io.IOException;
import java.util.Optional;

/** The right to delete old objects in the cluster's folder. A copy of the data directories does not have it. Safe for any thread. */
public interface FolderOwnership {
    /** Returns why this broker must not delete old objects, with the way to go on. Blocks. */
    Optional<String> obstacle() throws IOException;

    /** Returns the latest result of {@link #obstacle}. */
    Optional<String> lastObstacle();

    /** Makes this cluster the owner, because an operator has given up the other cluster with its id. Blocks. */
    void takeOver() throws IOException;
}
