package io.millrace.security.oidc;

import java.io.IOException;
import java.io.Serial;

/** Reports that the identity provider has refused a request. Unlike after other {@link IOException}s, repeating it does not help. */
public final class OidcRefusalException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    private final String code;

    OidcRefusalException(String code, String message) {
        super(message);
        this.code = code;
    }

    /** The error code of OAuth, such as {@code invalid_grant}. */
    String code() {
        return code;
    }
}
