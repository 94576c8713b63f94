package io.millrace.find.scan;

import io.millrace.broker.quota.ClientQuotas;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.replication.Replicas;
import io.millrace.security.acl.ClientAccess;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The parts of the broker that a search uses.
 *
 * @param registry reaches the schema registry as a user
 * @param writtenBytes counts the bytes that were appended to all logs
 */
public record ScanSources(
        Replicas replicas,
        ClientQuotas quotas,
        Function<ClientAccess, RegistryTransport> registry,
        LongSupplier writtenBytes) {
    /** Returns the schemas that a user gets, for one step of a search. */
    public SchemaCache schemas(ClientAccess user) {
        return SchemaCache.forSearch(
                new RegistryClient(registry.apply(user)),
                new RegistryClient(registry.apply(ClientAccess.UNRESTRICTED)));
    }
}
