package io.millrace.storage.check;

import java.nio.file.Path;

/** Receives the problems that a check finds. */
@FunctionalInterface
public interface ProblemReport {
    /** @param position position of the problem in the file, -1 if it concerns the whole file */
    void problem(Path file, long position, String description);
}
