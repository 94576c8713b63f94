package io.millrace.metadata;

import org.apache.kafka.common.protocol.Errors;

/** Thrown while a command is checked. The command processor turns it into a {@link CommandResult.Refused}. */
public final class RefusedCommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final Errors error;
    private final String reason;

    public RefusedCommandException(Errors error, String reason) {
        super(reason, null, false, false);
        this.error = error;
        this.reason = reason;
    }

    public Errors error() {
        return error;
    }

    public String reason() {
        return reason;
    }
}
