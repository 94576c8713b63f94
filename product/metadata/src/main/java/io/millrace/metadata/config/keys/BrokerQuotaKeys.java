package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;

import java.util.List;

/** Broker keys for client quotas and for the rate of new connections. */
public final class BrokerQuotaKeys {
    public static final String CONNECTION_RATE = "max.connection.creation.rate";
    public static final String WINDOWS = "quota.window.num";
    public static final String WINDOW_SECONDS = "quota.window.size.seconds";
    public static final String CONTROLLER_WINDOWS = "controller.quota.window.num";
    public static final String CONTROLLER_WINDOW_SECONDS = "controller.quota.window.size.seconds";

    private BrokerQuotaKeys() {}

    static List<ConfigKey> quotas() {
        return List.of(
                broker(CONNECTION_RATE, INT, "2147483647", ValidValues.atLeast(0))
                        .doc("Maximum number of new connections in a second; further ones wait. Lower it to protect"
                                + " the broker when many clients reconnect at once."
                                + " listener.name.NAME.max.connection.creation.rate is the limit of a single"
                                + " listener.")
                        .clusterWide(),
                broker(WINDOWS, INT, "11", ValidValues.atLeast(1))
                        .doc("Clients may use their quota of quota.window.num - 1 windows at once. Raise it for"
                                + " clients that send much at a time, but seldom."),
                broker(WINDOW_SECONDS, INT, "1", ValidValues.atLeast(1))
                        .doc("Length in seconds of one window of quota.window.num. Leave it unless you change how much"
                                + " of their quota clients may use at once."),
                broker(CONTROLLER_WINDOWS, INT, "11", ValidValues.atLeast(1))
                        .doc("Clients may create and delete as many partitions at once as controller_mutation_rate"
                                + " allows in this many windows. Raise it for tools that create many topics at once."),
                broker(CONTROLLER_WINDOW_SECONDS, INT, "1", ValidValues.atLeast(1))
                        .doc("Length in seconds of one window of controller.quota.window.num. Leave it unless you"
                                + " change how many partitions clients may create at once."));
    }
}
