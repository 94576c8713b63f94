package io.millrace.security.sasl;

import javax.security.sasl.SaslException;

/** The reason for refusing an OAUTHBEARER login. Its message is one line for the broker's log, and cannot be used as a token. */
final class InvalidTokenException extends SaslException {
    private static final long serialVersionUID = 1;

    /** Tells whether newer keys could make the token valid. */
    enum Problem {
        UNKNOWN_KEY,
        /** Some providers replace a key without changing its id, or use no ids. */
        WRONG_SIGNATURE,
        CONTENT
    }

    private final Problem problem;

    InvalidTokenException(Problem problem, String message) {
        super(message);
        this.problem = problem;
    }

    InvalidTokenException(String message) {
        this(Problem.CONTENT, message);
    }

    Problem problem() {
        return problem;
    }
}
