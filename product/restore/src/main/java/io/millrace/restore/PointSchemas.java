package io.millrace.restore;

import io.millrace.remote.restore.SavedSchemas;
import java.io.IOException;
import java.util.Optional;

/** Gives restore points the contents of the schema registry, which is in a higher module. */
public interface PointSchemas {
    /**
     * Passes a snapshot of the registry to the writer. Blocks.
     *
     * @return empty if the registry has the known revision
     */
    Optional<SavedSchemas> export(long knownRevision, SavedSchemas.Writer writer) throws IOException;
}
