package io.millrace.coordinator;

import org.apache.kafka.common.protocol.Errors;

/** Thrown when a {@link ShardLog} rejects a batch: the log does not have it and never will. */
public final class NotAppendedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Errors error;

    /** @param error the partition's error, for example NOT_LEADER_OR_FOLLOWER */
    public NotAppendedException(Errors error) {
        super(error.message());
        this.error = error;
    }

    public Errors error() {
        return error;
    }
}
