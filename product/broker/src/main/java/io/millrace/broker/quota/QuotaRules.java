package io.millrace.broker.quota;

import io.millrace.metadata.access.QuotaKey;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * All client quotas of the cluster. The first of these that has a value for a key applies to a client:
 *
 * <ol>
 *   <li>its user and its client id
 *   <li>its user and the default client id
 *   <li>its user, for all connections together
 *   <li>the default user and its client id
 *   <li>the default user and the default client id
 *   <li>the default user, for all connections of each user together
 *   <li>its client id, for all users together
 *   <li>the default client id, for all users together
 * </ol>
 *
 * Immutable.
 */
public final class QuotaRules {
    static final QuotaRules NONE = new QuotaRules(Map.of(), Map.of());

    private final Map<ClientQuotaEntity, ? extends Map<String, Double>> quotas;
    private final Map<InetAddress, Double> addresses;
    private final @Nullable Double defaultAddress;
    private final boolean hasRequestQuotas;

    /** @param addresses connection rates by address, from the quotas */
    QuotaRules(Map<ClientQuotaEntity, ? extends Map<String, Double>> quotas, Map<InetAddress, Double> addresses) {
        this.quotas = quotas;
        this.addresses = Map.copyOf(addresses);
        this.defaultAddress = value(entity(ClientQuotaEntity.IP, null, null, null), QuotaKey.CONNECTION_CREATION_RATE);
        this.hasRequestQuotas =
                quotas.values().stream().anyMatch(values -> values.containsKey(QuotaKey.REQUEST_PERCENTAGE.key()));
    }

    boolean hasRequestQuotas() {
        return hasRequestQuotas;
    }

    /** Returns the limit of a client; null if there is none. */
    @Nullable
    QuotaLimit limit(QuotaKey key, String user, String clientId) {
        for (String quotaUser : new @Nullable String[] {user, null}) {
            Double rate = value(user(quotaUser, clientId), key);
            rate = rate == null ? value(user(quotaUser, null), key) : rate;
            if (rate != null) {
                return new QuotaLimit(new QuotaOwner(key, user, clientId), rate);
            }
            rate = value(entity(ClientQuotaEntity.USER, quotaUser, null, null), key);
            if (rate != null) {
                return new QuotaLimit(new QuotaOwner(key, user, ""), rate);
            }
        }
        Double rate = value(entity(ClientQuotaEntity.CLIENT_ID, clientId, null, null), key);
        rate = rate == null ? value(entity(ClientQuotaEntity.CLIENT_ID, null, null, null), key) : rate;
        return rate == null ? null : new QuotaLimit(new QuotaOwner(key, "", clientId), rate);
    }

    /** Returns the limit of new connections from an address; null if there is none. */
    @Nullable
    QuotaLimit limit(InetAddress address) {
        Double rate = addresses.getOrDefault(address, defaultAddress);
        return rate == null
                ? null
                : new QuotaLimit(new QuotaOwner(QuotaKey.CONNECTION_CREATION_RATE, address.getHostAddress(), ""), rate);
    }

    private @Nullable Double value(ClientQuotaEntity entity, QuotaKey key) {
        Map<String, Double> values = quotas.get(entity);
        return values == null ? null : values.get(key.key());
    }

    private static ClientQuotaEntity user(@Nullable String user, @Nullable String clientId) {
        return entity(ClientQuotaEntity.USER, user, ClientQuotaEntity.CLIENT_ID, clientId);
    }

    /** A name of null is the default of its type. */
    private static ClientQuotaEntity entity(
            String type, @Nullable String name, @Nullable String secondType, @Nullable String secondName) {
        Map<String, @Nullable String> names = new HashMap<>();
        names.put(type, name);
        if (secondType != null) {
            names.put(secondType, secondName);
        }
        return new ClientQuotaEntity(names);
    }
}
