package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the failure of the record that comes first in the input, so that a user who continues there skips nothing. The producer can report later
 * records earlier, such as those of another partition. Safe for any thread.
 */
final class EarliestFailure {
    private long position = Long.MAX_VALUE;
    private volatile @Nullable CliException failure;

    /** @param at the number of records that were sent before this one */
    synchronized void add(long at, Supplier<CliException> cause) {
        if (at < position) {
            position = at;
            failure = cause.get();
        }
    }

    /** Is final only after the producer has answered all records. */
    @Nullable
    CliException get() {
        return failure;
    }

    /** After a timeout, a lost connection or a forced close, the broker may have the record. */
    static boolean isRefusal(Exception error) {
        return error instanceof ApiException && !(error instanceof RetriableException);
    }

    /** @param subject names the record at the start of a sentence */
    static CliException unacknowledged(String subject, Exception error) {
        CliException explained = CommandErrors.explain(error);
        return new CliException(
                explained.exitCode(),
                subject + " was not acknowledged, so it and later records may or may not be in the topic: "
                        + explained.getMessage(),
                error);
    }
}
