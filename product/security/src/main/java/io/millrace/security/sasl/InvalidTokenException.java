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
    private final String advice;

    private InvalidTokenException(Problem problem, String message, String advice) {
        super(message);
        this.problem = problem;
        this.advice = advice;
    }

    InvalidTokenException(Problem problem, String message) {
        this(problem, message, "");
    }

    /** @param advice is sent to the client, so it must be public or follow from a valid token that the client has */
    static InvalidTokenException withAdvice(String message, String advice) {
        return new InvalidTokenException(Problem.CONTENT, message, advice);
    }

    InvalidTokenException(String message) {
        this(Problem.CONTENT, message);
    }

    /** Empty if the client may not know the reason. */
    String advice() {
        return advice;
    }

    Problem problem() {
        return problem;
    }
}
