package io.millrace.network.stats;

import io.millrace.broker.usage.ClientUsage;
import io.millrace.broker.usage.UsageTable;
import io.millrace.security.acl.ClientAccess;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Caches the counters of a connection's client. Owned by the connection's event loop. */
public final class ConnectionUsage {
    private final UsageTable table;

    private @Nullable ClientAccess client;
    private @Nullable ClientUsage counters;
    private int generation;

    public ConnectionUsage(UsageTable table) {

        this.table = table;
    }

    /** Returns null for the requests that come before authentication. */
    public @Nullable ClientUsage of(ClientAccess sender, ApiKeys key) {
        if (key == ApiKeys.API_VERSIONS || key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE) {
            return null;
        }
        if (sender != client || generation != table.generation()) {
            client = sender;
            generation = table.generation();
            counters = table.of(sender.principal().toString(), sender.clientId(), sender.host());
        }
        return counters;
    }
}
