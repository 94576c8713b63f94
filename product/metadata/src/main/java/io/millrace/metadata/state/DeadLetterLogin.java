package io.millrace.metadata.state;

/** The user that has directed the dead letters of a share group, and the claims of its token, as {@code ForwardedUser} writes them. */
public record DeadLetterLogin(String user, String claims) {
    /** Stands for a user that has directed the letters before the cluster stored users for them. */
    public static final DeadLetterLogin UNKNOWN = new DeadLetterLogin("0.0.0.0 dead-letters Unknown user", "");
}
