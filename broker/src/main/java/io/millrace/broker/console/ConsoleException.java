package io.millrace.broker.console;

import java.io.Serial;

/** A request that cannot be served. The message is shown to the user. */
final class ConsoleException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    ConsoleException(String message) {
        super(message);
    }
}
