package io.millrace.broker.quota;

import io.millrace.metadata.access.QuotaKey;

/**
 * The clients that share a quota.
 *
 * @param user name of their user, or their address for {@link QuotaKey#CONNECTION_CREATION_RATE}; empty for all
 * @param clientId empty for all
 */
public record QuotaOwner(QuotaKey key, String user, String clientId) {
    /** Clients choose these names, and the broker keeps them for a while. */
    private static final int NAME_LENGTH_MAX = 255;

    public QuotaOwner {
        user = shortened(user);
        clientId = shortened(clientId);
    }

    private static String shortened(String name) {
        return name.length() <= NAME_LENGTH_MAX ? name : name.substring(0, NAME_LENGTH_MAX);
    }
}
