package io.millrace.security.sasl;

import java.util.Objects;
import org.apache.kafka.clients.admin.ScramMechanism;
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
                new BearerTokenServer(Objects.requireNonNull(bearerTokens, "OAUTHBEARER is not enabled"));
            default -> new ScramServer(ScramMechanism.fromMechanismName(mechanism), users, delegationTokens);
        };
    }
}
