package io.millrace.remote.log;

import java.io.IOException;

/** The store has returned an object whose bytes are not those that were written. */
public final class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1;

    private final String key;

    public DamagedObjectException(String key, String reason) {
        super("The object " + key + " is damaged: " + reason);
        this.key = key;
    }

    public String key() {
        return key;
    }
}
