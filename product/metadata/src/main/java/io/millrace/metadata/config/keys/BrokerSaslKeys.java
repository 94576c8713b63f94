package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;

import java.util.List;

/** Broker keys for listeners with SASL authentication. */
public final class BrokerSaslKeys {
    public static final String MECHANISMS = "sasl.enabled.mechanisms";
    public static final String SESSION_MS_MAX = "connections.max.reauth.ms";

    /** Users of a single listener, as Kafka has them: {@code listener.name.NAME.plain.sasl.jaas.config}. */
    public static final ConfigKey PLAIN_USERS = broker("plain.sasl.jaas.config", PASSWORD, null, ValidValues.any())
            .doc("Users and passwords of a listener for the mechanism PLAIN, in the form of Kafka's PlainLoginModule.");

    private BrokerSaslKeys() {}

    static List<ConfigKey> sasl() {
        return List.of(
                broker(MECHANISMS, LIST, "SCRAM-SHA-256,SCRAM-SHA-512", ValidValues.any())
                        .doc("SASL mechanisms that clients can use: SCRAM-SHA-256, SCRAM-SHA-512, PLAIN and"
                                + " OAUTHBEARER. Add PLAIN only for clients without SCRAM, because it sends the"
                                + " password itself. With oidc.issuer, the default includes OAUTHBEARER."),
                broker(SESSION_MS_MAX, LONG, "0", ValidValues.any())
                        .doc("Time in milliseconds after which SASL clients must authenticate again; 0 disables it."
                                + " Set it if a security policy limits the length of sessions."));
    }
}
