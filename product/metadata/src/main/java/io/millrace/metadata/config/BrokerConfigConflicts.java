package io.millrace.metadata.config;

import io.millrace.metadata.config.InvalidSettingsException.Problem;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerConsumerGroupKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds broker configurations whose values are valid on their own and contradict each other. Pure. */
public final class BrokerConfigConflicts {
    private static final List<String> KNOWN_ASSIGNORS = List.of("uniform", "range");

    /** Keys of a consumer group that have a minimum and a maximum, without their prefix. */
    private static final List<String> BOUNDED =
            List.of("session.timeout.ms", "heartbeat.interval.ms", "assignment.interval.ms");

    private BrokerConfigConflicts() {}

    /** One problem for each conflict. Its message has the keys and their values. */
    public static List<Problem> find(ConfigValues values) {
        List<Problem> found = new ArrayList<>();
        queuedBytes(values, found);
        atMost(values, BrokerConfigs.GROUP_MIN_SESSION_TIMEOUT_MS, BrokerConfigs.GROUP_MAX_SESSION_TIMEOUT_MS, found);
        connections(
                        values.longValue(BrokerConfigs.MAX_CONNECTIONS_PER_IP),
                        values.string(BrokerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES))
                .ifPresent(conflict -> found.add(Problem.of(conflict, BrokerConfigs.MAX_CONNECTIONS_PER_IP)));
        consumerGroups(values, found);
        return found;
    }

    /**
     * The conflict between the two limits of connections per address, if there is one.
     *
     * @param maxPerIp value of max.connections.per.ip
     * @param overrides value of max.connections.per.ip.overrides
     */
    public static Optional<String> connections(long maxPerIp, String overrides) {
        return maxPerIp == 0 && overrides.isBlank()
                ? Optional.of(BrokerConfigs.MAX_CONNECTIONS_PER_IP + "=0 rejects all clients: raise it, or set "
                        + BrokerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES)
                : Optional.empty();
    }

    private static void consumerGroups(ConfigValues values, List<Problem> found) {
        for (String key : BOUNDED) {
            atMost(values, BrokerConsumerGroupKeys.MIN_PREFIX + key, BrokerConsumerGroupKeys.PREFIX + key, found);
            atMost(values, BrokerConsumerGroupKeys.PREFIX + key, BrokerConsumerGroupKeys.MAX_PREFIX + key, found);
        }
        int sessionMs = values.intValue(BrokerConsumerGroupKeys.SESSION_TIMEOUT_MS);
        int heartbeatMs = values.intValue(BrokerConsumerGroupKeys.HEARTBEAT_INTERVAL_MS);
        if (heartbeatMs >= sessionMs) {
            found.add(Problem.of(
                    BrokerConsumerGroupKeys.HEARTBEAT_INTERVAL_MS + "=" + heartbeatMs + " must be less than "
                            + BrokerConsumerGroupKeys.SESSION_TIMEOUT_MS + "=" + sessionMs,
                    BrokerConsumerGroupKeys.HEARTBEAT_INTERVAL_MS,
                    BrokerConsumerGroupKeys.SESSION_TIMEOUT_MS));
        }
        List<String> assignors = values.list(BrokerConsumerGroupKeys.ASSIGNORS);
        if (!KNOWN_ASSIGNORS.containsAll(assignors)) {
            found.add(Problem.of(
                    BrokerConsumerGroupKeys.ASSIGNORS + "=" + String.join(",", assignors)
                            + " names an unknown assignor: the valid ones are " + String.join(" and ", KNOWN_ASSIGNORS),
                    BrokerConsumerGroupKeys.ASSIGNORS));
        }
    }

    private static void queuedBytes(ConfigValues values, List<Problem> found) {
        String key = BrokerConfigs.QUEUED_MAX_REQUEST_BYTES;
        String other = BrokerConfigs.SOCKET_REQUEST_MAX_BYTES;
        long queued = values.longValue(key);
        long request = values.longValue(other);
        if (queued > 0 && queued < request) {
            found.add(Problem.of(key + "=" + queued + " must be -1 or at least " + other + "=" + request, key, other));
        }
    }

    private static void atMost(ConfigValues values, String smaller, String larger, List<Problem> found) {
        long value = values.longValue(smaller);
        long limit = values.longValue(larger);
        if (value > limit) {
            found.add(Problem.of(smaller + "=" + value + " must be at most " + larger + "=" + limit, smaller, larger));
        }
    }
}
