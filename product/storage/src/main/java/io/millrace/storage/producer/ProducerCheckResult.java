package io.millrace.storage.producer;

import org.apache.kafka.common.protocol.Errors;

/** The result of checking a batch against the state of its producer. */
public sealed interface ProducerCheckResult {
    /** The batch may be appended. */
    record Accepted() implements ProducerCheckResult {
        static final Accepted INSTANCE = new Accepted();
    }

    /** The log already has the batch, with these offsets and this largest timestamp. */
    record Duplicate(long baseOffset, long lastOffset, long timestampMs) implements ProducerCheckResult {}

    /** The batch must not be appended. */
    record Refused(Errors error, String message) implements ProducerCheckResult {}
}
