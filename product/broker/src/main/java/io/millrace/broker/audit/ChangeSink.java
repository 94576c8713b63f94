package io.millrace.broker.audit;

import io.millrace.security.acl.ClientAccess;

/** Receives the lines of {@code millrace cluster changes} that clients cause. Must not block. */
@FunctionalInterface
public interface ChangeSink {
    /** @param kind of the resource, such as {@code topic} */
    void changed(ClientAccess client, String kind, String name, String change);
}
