package io.millrace.network.user;

import java.io.IOException;
import java.io.Serial;

/** A request that was not sent, because the user has exceeded a quota. The message is shown to the user. */
public final class ThrottledException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    private final long seconds;

    /** @param quota its key and value */
    public ThrottledException(String quota, long seconds) {
        super("You have exceeded the quota " + quota + ". Try again in " + seconds
                + " s, or ask an administrator to raise it");
        this.seconds = seconds;
    }

    /** The time until the request is accepted. */
    public long seconds() {
        return seconds;
    }
}
