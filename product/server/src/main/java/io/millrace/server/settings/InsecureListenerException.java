package io.millrace.server.settings;

import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Rejects a valid listener that other machines could use without TLS and authentication. */
public final class InsecureListenerException extends InvalidConfigurationException {
    private static final long serialVersionUID = 1;

    private final String reason;

    public InsecureListenerException(String key, String listener, String reason) {
        super("Invalid value " + listener + " for configuration " + key + ": " + reason);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
