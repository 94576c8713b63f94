package io.millrace.registry.rest;

import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.Subject;
import java.util.concurrent.TimeUnit;

/** Limits the time in which one request compares a schema with the versions of a subject. */
final class ComparisonDeadline {
    private static final long TIME_MAX_SECONDS = 20;

    private final long startNanos = System.nanoTime();

    /** @param alternative the next step for a user who cannot delete versions */
    void check(Subject subject, String alternative) {
        if (System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(TIME_MAX_SECONDS)) {
            throw new RegistryException(
                    ErrorCode.TIMEOUT,
                    "Comparing the schema with the " + subject.liveCount() + " versions of subject '"
                            + subject.name() + "' took more than " + TIME_MAX_SECONDS
                            + " seconds. Delete old versions, or " + alternative + ".");
        }
    }
}
