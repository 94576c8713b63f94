package io.millrace.network.stats;

import io.millrace.broker.usage.ClientUsage;
import io.millrace.broker.usage.UsageTable;
import io.millrace.protocol.BrokerRequests;
import io.millrace.security.acl.ClientAccess;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Caches the counters of a connection's client. Owned by the connection's event loop. */
public final class ConnectionUsage {
    private final UsageTable table;
    private final BooleanSupplier mayBeBroker;
    private @Nullable ClientAccess client;
    private @Nullable ClientUsage counters;
    private int generation;

    public ConnectionUsage(UsageTable table, BooleanSupplier mayBeBroker) {
        this.mayBeBroker = mayBeBroker;
        this.table = table;
    }

    /** Returns null for brokers, and for the requests that come before authentication. */
    public @Nullable ClientUsage of(ClientAccess sender, ApiKeys key) {
        if (key == ApiKeys.API_VERSIONS || key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE) {
            return null;
        }
        if (sender != client || generation != table.generation()) {
            client = sender;
            generation = table.generation();
            boolean isBroker = BrokerRequests.CLIENT_IDS.contains(sender.clientId()) && mayBeBroker.getAsBoolean();
            counters = isBroker ? null : table.of(sender.principal().toString(), sender.clientId(), sender.host());
        }
        return counters;
    }
}
