package io.millrace.quorum.local;

import java.io.IOException;
import java.nio.file.Path;

/** A file in the metadata directory is damaged, missing or from a newer version of Millrace. The message names the file and the position. */
public final class CorruptMetadataException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean fromNewerVersion;

    public CorruptMetadataException(String message) {
        this(message, false);
    }

    public CorruptMetadataException(String message, boolean fromNewerVersion) {
        super(message);
        this.fromNewerVersion = fromNewerVersion;
    }

    /** The same problem, followed by advice that depends on the kind of broker. */
    public CorruptMetadataException withNextStep(String step) {
        CorruptMetadataException advised = new CorruptMetadataException(getMessage() + ". " + step, fromNewerVersion);
        advised.setStackTrace(getStackTrace());
        return advised;
    }

    /** Whether the files may be intact, so that the right step is to run the newer program again. */
    public boolean isFromNewerVersion() {
        return fromNewerVersion;
    }

    /** @param problem what is wrong and, if there is one, the next step */
    public static CorruptMetadataException at(Path file, long position, String problem) {
        return at(file, position, problem, false);
    }

    static CorruptMetadataException at(Path file, long position, String problem, boolean fromNewerVersion) {
        return new CorruptMetadataException(
                "Metadata file " + file + " at byte " + position + ": " + problem, fromNewerVersion);
    }

    /** This broker has committed entries that the voters have replaced by others. */
    public static CorruptMetadataException otherHistory(String evidence) {
        return new CorruptMetadataException("The cluster has lost metadata that this broker has: " + evidence
                + ". Another broker has run with an older copy of its data directory");
    }
}
