package io.millrace.storage;

import org.apache.kafka.common.protocol.Errors;

/** The result of an append. */
public sealed interface AppendOutcome {
    /**
     * The records were written.
     *
     * @param baseOffset offset of the first record
     * @param appendTimeMs the append time if the topic uses it, else -1
     * @param end the log's end after this append. The records are durable when the log's durable end reaches it
     */
    record Appended(long baseOffset, long appendTimeMs, LogPosition end) implements AppendOutcome {}

    /**
     * The batch is a retry of one that is already in the log. The response is the same as for the first attempt.
     *
     * @param endOffset offset behind the batch in the log, up to which the log must be durable before the response
     */
    record Duplicate(long baseOffset, long appendTimeMs, long endOffset) implements AppendOutcome {}

    /** The append was rejected, and the log is unchanged. */
    record Refused(Errors error, String message) implements AppendOutcome {}
}
