package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Allocates space for a file before it is written, on a file system whose appends gain from that. Safe for any thread. */
public interface Preallocator {
    /** A log decides about preallocation each time it has grown by this much. */
    int stepBytes();

    /** Whether {@link #extend} can be called. Never waits. Once true, it stays true. */
    boolean isReady();

    /** Whether {@link #extend} or a truncation could take long at the moment. It may have to read from the disk, and writes to the file wait meanwhile. */
    boolean isDiskCongested();

    /** Extends an existing file with zeros, without writing them. The file may have grown even if the call fails. */
    void extend(Path file, long from, long to) throws IOException;
}
