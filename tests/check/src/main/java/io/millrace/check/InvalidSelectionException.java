package io.millrace.check;

import java.io.Serial;

/** Reports a rule or an option that does not fit the tests. The message is all that the user needs. */
final class InvalidSelectionException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    InvalidSelectionException(String message) {
        super(message);
    }
}
