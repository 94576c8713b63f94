package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import java.util.Locale;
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
    private long firstOfRefusedBatch = Long.MAX_VALUE;
    private String refusedBatchStart = "";
    private long writtenRecords;
    private long lastWrittenPosition = -1;
    private Supplier<String> lastWritten = () -> "";

    /** @param at the number of records that were sent before this one */
    synchronized void add(long at, Supplier<CliException> cause) {
        if (at < position) {
            position = at;
            failure = cause.get();
        }
    }

    /**
     * Notes a valid record that was refused with an invalid one of its batch. The producer reports that one too, with the cause.
     *
     * @param subject names the record at the start of a sentence
     */
    synchronized void besideInvalid(long at, String subject) {
        if (at < firstOfRefusedBatch) {
            firstOfRefusedBatch = at;
            refusedBatchStart = subject;
        }
    }

    /** @param subject names the record at the start of a sentence */
    synchronized void written(long at, Supplier<String> subject) {
        writtenRecords++;
        if (at > lastWrittenPosition) {
            lastWrittenPosition = at;
            lastWritten = subject;
        }
    }

    boolean isPresent() {
        return failure != null;
    }

    /** Is final only after the producer has answered all records. Also names what was written after it, which a second run would repeat. */
    synchronized @Nullable CliException get() {
        CliException first = failure;
        if (first == null) {
            return null;
        }
        String note = "";
        if (firstOfRefusedBatch < position) {
            note += "\nThe broker refuses a whole batch. " + refusedBatchStart
                    + " is the first one that was not written.";
        }
        long later = writtenRecords - Math.min(position, firstOfRefusedBatch);
        if (later > 0) {
            note += String.format(
                    Locale.ROOT,
                    "\nThe command had already sent later records, and %,d of them %s written. %s is the last one that was written.",
                    later,
                    later == 1 ? "was" : "were",
                    lastWritten.get());
        }
        return note.isEmpty() ? first : new CliException(first.exitCode(), first.getMessage() + note, first);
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
