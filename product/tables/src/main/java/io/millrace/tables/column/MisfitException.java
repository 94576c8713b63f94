package io.millrace.tables.column;

import java.io.Serial;

/** A record does not fit the columns of its table. The message is the reason in its dead letter. */
public final class MisfitException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    private final boolean isUndecodable;

    public MisfitException(String message) {
        this(message, false);
    }

    /** @param isUndecodable its schema or the chosen decoder does not fit its bytes */
    public MisfitException(String message, boolean isUndecodable) {
        super(message, null, false, false);
        this.isUndecodable = isUndecodable;
    }

    public boolean isUndecodable() {
        return isUndecodable;
    }
}
