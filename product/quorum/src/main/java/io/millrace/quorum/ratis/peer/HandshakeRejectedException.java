package io.millrace.quorum.ratis.peer;

import java.io.IOException;

/** One of the two peers has rejected the other's handshake. */
final class HandshakeRejectedException extends IOException {
    private static final long serialVersionUID = 1L;
    private final transient HandshakeRejection rejection;

    HandshakeRejectedException(HandshakeRejection rejection) {
        super(rejection.message());
        this.rejection = rejection;
    }

    HandshakeRejection rejection() {
        return rejection;
    }
}
