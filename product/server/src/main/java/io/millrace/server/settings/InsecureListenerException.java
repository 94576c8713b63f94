package io.millrace.server.settings;

import io.millrace.metadata.config.InvalidSettingsException;

/** Rejects a valid listener that other machines could use without TLS and authentication. */
public final class InsecureListenerException extends InvalidSettingsException {
    private static final long serialVersionUID = 1;

    private final String reason;

    public InsecureListenerException(String key, String listener, String reason) {
        super("Invalid value " + listener + " for configuration " + key + ": " + reason, key);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
