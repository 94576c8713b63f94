package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;

import java.util.List;

/** Broker keys for delegation tokens. */
public final class BrokerDelegationTokenKeys {
    public static final String SECRET_KEY = "delegation.token.secret.key";
    public static final String LIFETIME_MS_MAX = "delegation.token.max.lifetime.ms";
    public static final String EXPIRY_MS = "delegation.token.expiry.time.ms";

    private BrokerDelegationTokenKeys() {}

    static List<ConfigKey> delegationTokens() {
        return List.of(
                broker(SECRET_KEY, PASSWORD, null, ValidValues.any())
                        .doc("Secret from which the brokers derive the secrets of delegation tokens. Set it to the same"
                                + " long random text on all brokers to let clients log in with such tokens."),
                broker(LIFETIME_MS_MAX, LONG, "604800000", ValidValues.atLeast(1))
                        .doc("Maximum lifetime of a delegation token in milliseconds, renewals included. Raise it for"
                                + " jobs that run longer."),
                broker(EXPIRY_MS, LONG, "86400000", ValidValues.atLeast(1))
                        .doc(
                                "Time in milliseconds after which a delegation token expires unless it is renewed. Lower it"
                                        + " so that stolen tokens are of less use."));
    }
}
