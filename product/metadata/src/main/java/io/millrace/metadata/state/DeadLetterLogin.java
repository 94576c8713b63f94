package io.millrace.metadata.state;

/** The user that has directed the dead letters of a share group, and the claims of its token, as {@code ForwardedUser} writes them. */
public record DeadLetterLogin(String user, String claims) {}
