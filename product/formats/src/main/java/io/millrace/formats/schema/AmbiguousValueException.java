package io.millrace.formats.schema;

/** A value has several meanings. The message starts with the value, and says how to resolve it. */
public final class AmbiguousValueException extends Exception {
    private static final long serialVersionUID = 1;

    AmbiguousValueException(String message) {
        super(message, null, false, false);
    }
}
