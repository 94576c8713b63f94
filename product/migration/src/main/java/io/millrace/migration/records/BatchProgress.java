package io.millrace.migration.records;

import java.nio.ByteBuffer;
import java.util.List;

/** Receives the progress of work on a partition. It ends the work by throwing an exception. */
@FunctionalInterface
public interface BatchProgress {
    /** @param offsets by how many offsets the batches have advanced the work, gaps included */
    void advanced(long offsets, List<ByteBuffer> batches);
}
