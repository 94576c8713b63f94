package io.millrace.broker.quota;

import io.millrace.metadata.access.QuotaKey;
import org.jspecify.annotations.Nullable;

/** The quotas of one user with one client id. Null where there is no limit. Connections keep it until the rules change. */
public record ClientLimits(
        QuotaRules rules,
        String user,
        String clientId,
        @Nullable QuotaLimit produce,
        @Nullable QuotaLimit fetch,
        @Nullable QuotaLimit request) {
    static ClientLimits of(QuotaRules rules, String user, String clientId) {
        return new ClientLimits(
                rules,
                user,
                clientId,
                rules.limit(QuotaKey.PRODUCER_BYTE_RATE, user, clientId),
                rules.limit(QuotaKey.CONSUMER_BYTE_RATE, user, clientId),
                rules.limit(QuotaKey.REQUEST_PERCENTAGE, user, clientId));
    }

    public boolean isOf(QuotaRules currentRules, String currentUser, String currentClientId) {
        return rules == currentRules && clientId.equals(currentClientId) && user.equals(currentUser);
    }
}
