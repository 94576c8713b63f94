package io.millrace.system;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Errors of the operating system that need a reaction of their own. The JDK reports only their texts, not their
 * numbers. The patterns have the English texts of glibc, musl, macOS and Windows. A JVM that the launcher has not started with
 * {@code LC_MESSAGES=C} needs {@link #addTranslations}.
 */
public enum OsError {
    /** ENOSPC, EDQUOT. */
    NO_SPACE("No space left on device|[Qq]uota exceeded|not enough space on the disk|The disk is full"),
    /** EMFILE, ENFILE. */
    TOO_MANY_FILES("Too many open files|No file descriptors available"),
    /** ENOMEM. If {@code mmap} fails, the JDK throws "Map failed" with an {@link OutOfMemoryError} as the cause. */
    NO_MEMORY("Cannot allocate memory|Out of memory|Not enough memory resources"),
    /** EINTR, EAGAIN. */
    TRY_AGAIN("Interrupted system call|Resource temporarily unavailable"),
    CONNECTION_REFUSED("Connection refused"),
    /** EPIPE. */
    BROKEN_PIPE("Broken pipe"),
    /** EIO, EUCLEAN, ENODEV, ESTALE, EREMOTEIO: errors that a file can have, but not a socket. */
    FILE_FAULT("Input/output error|I/O error|Structure needs cleaning|No such device|Stale file handle"),
    /** All other errors. */
    OTHER("");

    private static final Logger LOG = LoggerFactory.getLogger(OsError.class);
    private static final int RETRY_MS = 20;
    private static final int RETRIES_PER_WARNING = 500;
    private static final Map<String, OsError> TRANSLATIONS = new ConcurrentHashMap<>();

    private final Pattern text;

    OsError(String text) {
        this.text = Pattern.compile(text);
    }

    /** Adds the texts of errors in the language of this process. */
    public static void addTranslations(Map<String, OsError> texts) {
        TRANSLATIONS.putAll(texts);
    }

    public static OsError of(IOException failure) {
        if (failure.getCause() instanceof OutOfMemoryError) {
            return NO_MEMORY;
        }
        // The message of a FileSystemException also contains the path, which could match a pattern.
        String message = String.valueOf(
                failure instanceof FileSystemException inFile ? inFile.getReason() : failure.getMessage());
        for (Map.Entry<String, OsError> translation : TRANSLATIONS.entrySet()) {
            if (message.contains(translation.getKey())) {
                return translation.getValue();
            }
        }
        return Arrays.stream(values())
                .filter(error -> error.text.matcher(message).find())
                .findFirst()
                .orElse(OTHER);
    }

    /**
     * Opens files, and retries while the process has too many open files. Blocks meanwhile. The operation must be
     * repeatable.
     */
    public static <T> T whenFilesCanBeOpened(IoSupplier<T> opening) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return opening.get();
            } catch (IOException e) {
                if (of(e) != TOO_MANY_FILES) {
                    throw e;
                }
                if (attempt % RETRIES_PER_WARNING == 1) {
                    LOG.warn(
                            "Cannot open a file: {}. Retrying. If this happens again, raise the limit of open files"
                                    + " (ulimit -n).",
                            e.getMessage());
                }
                pause(e);
            }
        }
    }

    private static void pause(IOException cause) throws IOException {
        try {
            Thread.sleep(RETRY_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            cause.addSuppressed(e);
            throw cause;
        }
    }
}
