package io.millrace.metadata.local;

import java.io.IOException;
import java.nio.file.Path;

/** A file in the metadata directory is damaged, missing or from a newer version of Millrace. The message names the file and the position. */
public final class CorruptMetadataException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptMetadataException(String message) {
        super(message);
    }

    /** @param problem what is wrong and, if there is one, the next step */
    public static CorruptMetadataException at(Path file, long position, String problem) {
        return new CorruptMetadataException("Metadata file " + file + " at byte " + position + ": " + problem);
    }
}
