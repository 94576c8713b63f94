package io.millrace.cli.input;

import java.io.IOException;
import java.io.Serial;

/** Input that is binary, or whose compression is damaged. The message continues a sentence about the input: "it is a ZIP archive". */
public final class UnreadableInputException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    UnreadableInputException(String message) {
        super(message);
    }

    UnreadableInputException(String message, IOException cause) {
        super(message, cause);
    }
}
