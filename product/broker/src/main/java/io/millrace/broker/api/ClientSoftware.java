package io.millrace.broker.api;

import io.millrace.protocol.state.HeapSizes;

/** Name and version of the client library, which clients send in ApiVersions (KIP-511). Long ones are shortened. */
public record ClientSoftware(String name, String version) {
    /** For clients that have not sent them. */
    public static final ClientSoftware UNKNOWN = new ClientSoftware("unknown", "unknown");

    public ClientSoftware {
        name = HeapSizes.shortened(name);
        version = HeapSizes.shortened(version);
    }
}
