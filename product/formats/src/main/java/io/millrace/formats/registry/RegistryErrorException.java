package io.millrace.formats.registry;

import java.io.IOException;

/** A registry has responded with an error. Any other IOException of a client means that there was no usable response. */
public final class RegistryErrorException extends IOException {
    public static final int SUBJECT_NOT_FOUND = 40401;
    public static final int VERSION_NOT_FOUND = 40402;
    public static final int SCHEMA_NOT_FOUND = 40403;
    public static final int INCOMPATIBLE_SCHEMA = 409;
    public static final int IMPORT_CONFLICT = 40903;
    public static final int INVALID_SCHEMA = 42201;
    public static final int NOT_PERMITTED = 42205;

    /** The status if a cluster has no registry: it runs Apache Kafka. */
    public static final int NO_REGISTRY = 501;

    private static final long serialVersionUID = 1;

    private final int status;
    private final int errorCode;

    public RegistryErrorException(int status, int errorCode, String message) {
        super(message);
        this.status = status;
        this.errorCode = errorCode;
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    /** The {@code error_code} of the response, or its status if it has none. */
    public int errorCode() {
        return errorCode;
    }

    /** Whether a subject, version or schema does not exist. A plain 404, as for a wrong URL, does not count. */
    public boolean isNotFound() {
        return errorCode >= SUBJECT_NOT_FOUND && errorCode <= SCHEMA_NOT_FOUND;
    }
}
