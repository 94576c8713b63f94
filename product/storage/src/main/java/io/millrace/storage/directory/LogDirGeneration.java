package io.millrace.storage.directory;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Decides which directory has the log if a crash during a move leaves it in two: the one with the higher generation. A log that
 * never moved has generation 0 and no file. A {@link CheckedFile} {@code home-generation} in the log's directory with these
 * contents:
 *
 * <pre>
 * 0  8  generation: one more than in the directory that the log came from
 * 8  1  1 if the log is about to leave this directory
 * </pre>
 *
 * <p>If a log that was about to leave is opened again, it gets a higher generation than the other directory, which may be on a
 * disk that is offline.
 *
 * @param isLeaving whether the log is about to leave this directory
 */
public record LogDirGeneration(long number, boolean isLeaving) {
    static final String NAME = "home-generation";
    static final LogDirGeneration FIRST = new LogDirGeneration(0, false);
    private static final CheckedFile FORMAT = new CheckedFile(0x4d4c4847, (short) 1);
    private static final int SIZE = 9;

    /** Reads the generation of a log's directory. A damaged file counts as missing. */
    public static LogDirGeneration read(Disk disk, Path log) throws IOException {
        try {
            return FORMAT.read(disk, log.resolve(NAME))
                    .filter(contents -> contents.remaining() == SIZE)
                    .map(contents -> new LogDirGeneration(contents.getLong(), contents.get() != 0))
                    .orElse(FIRST);
        } catch (CorruptFileException e) {
            return FIRST;
        }
    }

    /** Writes the file durably. */
    public void write(Disk disk, Path log) throws IOException {
        ByteBuffer contents = ByteBuffer.allocate(SIZE).putLong(number).put((byte) (isLeaving ? 1 : 0));
        FORMAT.write(disk, log.resolve(NAME), contents.flip());
    }

    /** Returns the generation of the directory that the log moves to. */
    public LogDirGeneration next() {
        return new LogDirGeneration(number + 1, false);
    }

    /** Returns the generation of this directory while the log is about to leave it. */
    public LogDirGeneration leaving() {
        return new LogDirGeneration(number, true);
    }

    /** Returns the generation of this directory after the log did not leave it. */
    public LogDirGeneration staying() {
        return new LogDirGeneration(number + 2, false);
    }
}
