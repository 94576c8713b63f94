package io.millrace.cli;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The time since the user entered the command. The launcher passes it on, because the JVM only knows its own start. */
final class StartTime {
    /** Microseconds since 1970. Shells older than bash 5 do not provide them. */
    private static final String LAUNCHED_PROPERTY = "millrace.launched.us";

    private StartTime() {}

    static long elapsedMillis() {
        return Duration.between(launched(), Instant.now()).toMillis();
    }

    private static Instant launched() {
        long micros = Long.getLong(LAUNCHED_PROPERTY, 0);
        return micros > 0
                ? Instant.EPOCH.plus(micros, ChronoUnit.MICROS)
                : ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
    }
}
