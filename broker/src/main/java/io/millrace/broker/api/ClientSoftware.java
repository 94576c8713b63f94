package io.millrace.broker.api;

/** Name and version of the client library, which clients send in ApiVersions (KIP-511). */
public record ClientSoftware(String name, String version) {
    /** For clients that have not sent them. */
    public static final ClientSoftware UNKNOWN = new ClientSoftware("unknown", "unknown");
}
