package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Allocates space for a file before it is written, on a file system whose appends gain from that. Safe for any thread. */
public interface Preallocator {
    /** A log decides about preallocation each time it has grown by this much. */
    int stepBytes();

    /**
     * Size of a block of the page cache that is cheaper to create at once than by several small writes, at most 64 KB. Returns 0 if the
     * page cache has single pages only.
     */
    int cacheBlockBytes();

    /**
     * Extends an existing file with zeros, without writing them. The file may have grown even if the call fails.
     *
     * @return false if nothing was done, because the operating system cannot be called for that at the moment
     */
    boolean extend(Path file, long from, long to) throws IOException;
}
