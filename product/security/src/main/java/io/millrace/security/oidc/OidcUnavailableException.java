package io.millrace.security.oidc;

import java.io.IOException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Reports that the identity provider does not answer, or answers only that it is unavailable. */
public final class OidcUnavailableException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    OidcUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
