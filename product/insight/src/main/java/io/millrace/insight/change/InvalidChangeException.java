package io.millrace.insight.change;

import java.io.Serial;
import java.util.Optional;

/** A change that is refused before it is sent. The message names the cause and the next step. */
public final class InvalidChangeException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public InvalidChangeException(String message) {
        super(message);
    }

    public InvalidChangeException(String message, Throwable cause) {
        super(message, cause);
    }

    public static void requireNone(Optional<String> refusal) {
        if (refusal.isPresent()) {
            throw new InvalidChangeException(refusal.get());
        }
    }
}
