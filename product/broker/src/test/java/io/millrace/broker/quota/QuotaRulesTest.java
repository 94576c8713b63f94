package io.millrace.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.access.QuotaKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuotaRulesTest {
    private static final String KEY = QuotaKey.PRODUCER_BYTE_RATE.key();

    /** From the highest precedence to the lowest, with the clients that share each quota. */
    private static Map<ClientQuotaEntity, QuotaOwner> levels() {
        Map<ClientQuotaEntity, QuotaOwner> levels = new LinkedHashMap<>();
        levels.put(userAndClient("ann", "app"), owner("ann", "app"));
        levels.put(userAndClient("ann", null), owner("ann", "app"));
        levels.put(entity(ClientQuotaEntity.USER, "ann"), owner("ann", ""));
        levels.put(userAndClient(null, "app"), owner("ann", "app"));
        levels.put(userAndClient(null, null), owner("ann", "app"));
        levels.put(entity(ClientQuotaEntity.USER, null), owner("ann", ""));
        levels.put(entity(ClientQuotaEntity.CLIENT_ID, "app"), owner("", "app"));
        levels.put(entity(ClientQuotaEntity.CLIENT_ID, null), owner("", "app"));
        return levels;
    }

    @Test
    void appliesTheQuotaOfTheHighestPrecedence() {
        Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
        double rate = 1;
        for (ClientQuotaEntity entity : levels().keySet()) {
            quotas.put(entity, Map.of(KEY, rate++));
        }
        rate = 1;
        for (Map.Entry<ClientQuotaEntity, QuotaOwner> level : levels().entrySet()) {
            assertThat(limit(quotas)).isEqualTo(new QuotaLimit(level.getValue(), rate++));
            quotas.remove(level.getKey());
        }
        assertThat(limit(quotas)).isNull();
    }

    @Test
    void skipsEntitiesWithoutTheQuota() {
        assertThat(limit(Map.of(
                        userAndClient("ann", "app"), Map.of(QuotaKey.CONSUMER_BYTE_RATE.key(), 1.0),
                        entity(ClientQuotaEntity.CLIENT_ID, null), Map.of(KEY, 2.0))))
                .isEqualTo(new QuotaLimit(owner("", "app"), 2));
    }

    @Test
    void ignoresQuotasOfOthers() {
        assertThat(limit(Map.of(
                        userAndClient("ann", "other"), Map.of(KEY, 1.0),
                        userAndClient("bob", "app"), Map.of(KEY, 1.0),
                        entity(ClientQuotaEntity.USER, "bob"), Map.of(KEY, 1.0))))
                .isNull();
    }

    private static @Nullable QuotaLimit limit(Map<ClientQuotaEntity, Map<String, Double>> quotas) {
        return new QuotaRules(Map.copyOf(quotas), Map.of()).limit(QuotaKey.PRODUCER_BYTE_RATE, "ann", "app");
    }

    private static QuotaOwner owner(String user, String clientId) {
        return new QuotaOwner(QuotaKey.PRODUCER_BYTE_RATE, user, clientId);
    }

    static ClientQuotaEntity entity(String type, @Nullable String name) {
        Map<String, @Nullable String> names = new HashMap<>();
        names.put(type, name);
        return new ClientQuotaEntity(names);
    }

    private static ClientQuotaEntity userAndClient(@Nullable String user, @Nullable String clientId) {
        Map<String, @Nullable String> names = new HashMap<>();
        names.put(ClientQuotaEntity.USER, user);
        names.put(ClientQuotaEntity.CLIENT_ID, clientId);
        return new ClientQuotaEntity(names);
    }
}
