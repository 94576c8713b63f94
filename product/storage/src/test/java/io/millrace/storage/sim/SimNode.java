package io.millrace.storage.sim;

import java.util.Random;

/** A file or a directory. */
sealed interface SimNode permits SimFile, SimDirectory {
    /** Size of the file, or of all files in the directory. */
    int size();

    /** Simulates a power failure, which can lose unflushed changes. */
    void crash(Random random);

    /** Simulates the end of the process. Unflushed changes are still visible, and a later power failure can lose them. */
    void outliveProcess();
}
