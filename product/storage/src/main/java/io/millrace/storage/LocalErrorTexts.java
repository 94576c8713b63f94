package io.millrace.storage;

import io.millrace.storage.disk.Libc;
import io.millrace.system.OsError;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the C library of Linux for the texts of errors in the language of this process, which cannot change its locale. */
public final class LocalErrorTexts {
    private static final Logger LOG = LoggerFactory.getLogger(LocalErrorTexts.class);
    private static final int EINTR = 4;
    private static final int EAGAIN = 11;
    private static final int ENOMEM = 12;
    private static final int ENFILE = 23;
    private static final int EMFILE = 24;
    private static final int ENOSPC = 28;
    private static final int ECONNREFUSED = 111;
    private static final int EDQUOT = 122;
    private static final Map<Integer, OsError> ERRORS = Map.of(
            EINTR, OsError.TRY_AGAIN,
            EAGAIN, OsError.TRY_AGAIN,
            ENOMEM, OsError.NO_MEMORY,
            ENFILE, OsError.TOO_MANY_FILES,
            EMFILE, OsError.TOO_MANY_FILES,
            ENOSPC, OsError.NO_SPACE,
            ECONNREFUSED, OsError.CONNECTION_REFUSED,
            EDQUOT, OsError.NO_SPACE);

    private LocalErrorTexts() {}

    /** Passes the texts to {@link OsError}. Must run before the errors occur, because linking the library needs a file descriptor. */
    public static void load() {
        if (!"Linux".equals(System.getProperty("os.name")) || !mayBeTranslated()) {
            return;
        }
        try {
            Libc libc = new Libc();
            Map<String, OsError> texts = new HashMap<>();
            ERRORS.forEach((number, error) -> texts.put(libc.errorText(number), error));
            OsError.addTranslations(texts);
        } catch (LinkageError | RuntimeException e) {
            LOG.warn(
                    "Cannot read the system's error texts, so a full disk may count as failed. Start the JVM with LC_ALL=C.UTF-8",
                    e);
        }
    }

    private static boolean mayBeTranslated() {
        return Stream.of("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")
                .map(variable -> System.getenv().getOrDefault(variable, ""))
                .anyMatch(locale -> !locale.matches("|POSIX|(C|en|en_US)([.][\\w-]+)?|en_US:en"));
    }
}
