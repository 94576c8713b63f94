package io.millrace.system;

import java.io.IOException;

/** A task that does I/O. */
@FunctionalInterface
public interface IoRunnable {
    void run() throws IOException;
}
