package io.millrace.http;

import java.io.IOException;
import java.io.Serial;

/** Refuses a request with an HTTP status. If no handler catches it, the client gets the message as JSON. */
public final class HttpRefusalException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int status;

    public HttpRefusalException(int status, String message) {
        super(message);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
