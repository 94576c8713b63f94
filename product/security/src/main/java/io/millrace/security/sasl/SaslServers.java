package io.millrace.security.sasl;

import java.util.Objects;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Creates the server side of each SASL mechanism for the clients of one listener. Safe for any thread.
 *
 * @param users users of the cluster, for SCRAM and PLAIN
 * @param configured further users for PLAIN
 * @param bearerTokens null without OAUTHBEARER
 * @param delegationTokens null if they are disabled
 */
public record SaslServers(
        UserCredentials users,
        ConfiguredUsers configured,
        @Nullable BearerTokens bearerTokens,
        @Nullable DelegationTokens delegationTokens) {
    SaslMechanismServer create(String mechanism) {
        return switch (mechanism) {
            case SaslExchange.PLAIN -> new PlainServer(users, configured);
            case SaslExchange.OAUTHBEARER ->
                new BearerTokenServer(
                        Objects.requireNonNull(bearerTokens, "OAUTHBEARER is not enabled"), this::isOtherLogin);
            default -> new ScramServer(ScramMechanism.fromMechanismName(mechanism), users, delegationTokens);
        };
    }

    /** Whether clients get this name without a token. */
    private boolean isOtherLogin(String name) {
        return users.contains(name) || configured.contains(name) || name.equals(KafkaPrincipal.ANONYMOUS.getName());
    }
}
