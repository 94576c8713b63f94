package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Broker keys for the moves of replicas and leaders that the controller starts by itself. */
public final class BrokerMoveKeys {
    public static final String REPAIR_ENABLE = "auto.repair.enable";
    public static final String REPAIR_DELAY_MS = "auto.repair.delay.ms";
    public static final String BALANCE_ENABLE = "auto.balance.enable";
    public static final String SLOW_BROKER_WAIT_MS = "slow.broker.wait.ms";
    public static final String MOVE_RATE = "auto.move.max.bytes.per.second";

    /** The keys that the controller reads. Any broker can become the controller, so a dynamic value applies to all. */
    public static final Set<String> OF_CONTROLLER =
            Set.of(REPAIR_ENABLE, REPAIR_DELAY_MS, BALANCE_ENABLE, SLOW_BROKER_WAIT_MS);

    /** The defaults that differ in a cluster that was created below feature level 7. */
    public static final Map<String, String> DEFAULTS_OF_OLDER_CLUSTERS =
            Map.of(REPAIR_ENABLE, "false", BALANCE_ENABLE, "false");

    private static final String LEVEL = " The default is false in a cluster that was created below feature level 7.";

    private BrokerMoveKeys() {}

    static List<ConfigKey> automaticMoves() {
        return List.of(
                broker(REPAIR_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("Rebuilds the replicas of an absent broker or a failed disk on other brokers, after"
                                + " auto.repair.delay.ms. Disable it to replace replicas yourself." + LEVEL)
                        .clusterWide(),
                broker(REPAIR_DELAY_MS, LONG, "900000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds for which a broker or disk must be unavailable before its replicas"
                                + " are rebuilt on other brokers. Keep it above the time that a restart takes.")
                        .clusterWide(),
                broker(BALANCE_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("Moves leaders and replicas between brokers until their load is even. Disable it to"
                                + " place replicas yourself." + LEVEL)
                        .clusterWide(),
                broker(SLOW_BROKER_WAIT_MS, LONG, "40", ValidValues.atLeast(-1))
                        .doc("Demotes a broker if records wait for it for at least this many milliseconds, and three"
                                + " times as long as for the others. Raise it if one broker is meant to be far away;"
                                + " -1 demotes none.")
                        .clusterWide(),
                broker(MOVE_RATE, LONG, "52428800", ValidValues.atLeast(1))
                        .doc("Maximum rate in bytes per second at which this broker copies the existing records of"
                                + " replicas that the controller has moved to it by itself. Raise it to repair sooner,"
                                + " lower it to protect clients.")
                        .clusterWide());
    }
}
