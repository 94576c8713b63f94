package io.millrace.console.view;

import java.io.Serial;
import java.util.Optional;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A request that cannot be served. The message is shown to the user. */
public final class ConsoleException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    public ConsoleException(String message) {
        super(message);
    }

    /** Throws the error of a Kafka response, if it has one. */
    public static void requireNoError(short code, @Nullable String message) throws ConsoleException {
        if (code != Errors.NONE.code()) {
            String text =
                    message == null || message.isEmpty() ? Errors.forCode(code).message() : message;
            if (Errors.forCode(code).exception() instanceof AuthorizationException) {
                throw new AuthorizationException(text);
            }
            throw new ConsoleException(text);
        }
    }

    public static void requireNone(Optional<String> refusal) throws ConsoleException {
        if (refusal.isPresent()) {
            throw new ConsoleException(refusal.get());
        }
    }
}
