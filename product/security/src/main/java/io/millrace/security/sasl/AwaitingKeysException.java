package io.millrace.security.sasl;

import java.util.concurrent.CompletableFuture;

/** Postpones a login until the keys of the identity provider have been read again. The same message is evaluated once more then. */
final class AwaitingKeysException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient CompletableFuture<Boolean> read;

    AwaitingKeysException(CompletableFuture<Boolean> read) {
        super("The keys of the identity provider are being read", null, false, false);
        this.read = read;
    }

    CompletableFuture<Boolean> read() {
        return read;
    }
}
