package io.millrace.network;

import io.millrace.network.NetworkConfig.ConnectionLimits;

/** Limits of connections for tests. */
final class TestLimits {
    private static final ConnectionLimits USUAL = NetworkConfig.DEFAULTS.connections();

    /** The defaults, but the server checks its connections often, and soon closes those that make others wait. */
    static final ConnectionLimits FREQUENT_CHECKS = new ConnectionLimits(
            USUAL.queuedBytesMax(),
            USUAL.requestsMax(),
            USUAL.connectionsMax(),
            USUAL.connectionsPerIpMax(),
            USUAL.idleMsMax(),
            200,
            USUAL.quotaWindows());

    private TestLimits() {}
}
