package io.millrace.storage.disk;

import io.millrace.system.OsError;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;

/** Classifies the failures of file operations. */
public enum DiskFault {
    /** The volume or a quota is full. The operation can succeed when there is space again. */
    DISK_FULL,

    /**
     * The operation can succeed later, and the disk works: the process has too many open files or no memory, the operating system asks
     * for another attempt, or an interrupt of the calling thread has closed the file.
     */
    TRANSIENT,

    /** Any other failure. The log directory goes offline. */
    DISK_FAILED;

    public static DiskFault of(IOException failure) {
        if (failure instanceof ClosedChannelException) {
            return TRANSIENT;
        }
        return switch (OsError.of(failure)) {
            case NO_SPACE -> DISK_FULL;
            case TOO_MANY_FILES, NO_MEMORY, TRY_AGAIN -> TRANSIENT;
            case FILE_FAULT, BROKEN_PIPE, CONNECTION_REFUSED, OTHER -> DISK_FAILED;
        };
    }

    public static boolean isDiskFull(IOException failure) {
        return of(failure) == DISK_FULL;
    }

    /** Whether the same operation may succeed later. */
    public static boolean mayPass(IOException failure) {
        return of(failure) != DISK_FAILED;
    }
}
