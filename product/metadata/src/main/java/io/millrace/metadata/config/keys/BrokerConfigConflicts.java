package io.millrace.metadata.config.keys;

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

    /** One line for each conflict, with the keys and their values. */
    public static List<String> find(ConfigValues values) {
        List<String> found = new ArrayList<>();
        queuedBytes(values).ifPresent(found::add);
        atMost(values, BrokerConfigs.GROUP_MIN_SESSION_TIMEOUT_MS, BrokerConfigs.GROUP_MAX_SESSION_TIMEOUT_MS)
                .ifPresent(found::add);
        connections(
                        values.longValue(BrokerConfigs.MAX_CONNECTIONS_PER_IP),
                        values.string(BrokerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES))
                .ifPresent(found::add);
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

    private static Optional<String> queuedBytes(ConfigValues values) {
        long queued = values.longValue(BrokerConfigs.QUEUED_MAX_REQUEST_BYTES);
        long request = values.longValue(BrokerConfigs.SOCKET_REQUEST_MAX_BYTES);
        return queued > 0 && queued < request
                ? Optional.of(BrokerConfigs.QUEUED_MAX_REQUEST_BYTES + "=" + queued + " must be -1 or at least "
                        + BrokerConfigs.SOCKET_REQUEST_MAX_BYTES + "=" + request)
                : Optional.empty();
    }

    private static void consumerGroups(ConfigValues values, List<String> found) {
        for (String key : BOUNDED) {
            atMost(values, BrokerConsumerGroupKeys.MIN_PREFIX + key, BrokerConsumerGroupKeys.PREFIX + key)
                    .ifPresent(found::add);
            atMost(values, BrokerConsumerGroupKeys.PREFIX + key, BrokerConsumerGroupKeys.MAX_PREFIX + key)
                    .ifPresent(found::add);
        }
        int sessionMs = values.intValue(BrokerConsumerGroupKeys.SESSION_TIMEOUT_MS);
        int heartbeatMs = values.intValue(BrokerConsumerGroupKeys.HEARTBEAT_INTERVAL_MS);
        if (heartbeatMs >= sessionMs) {
            found.add(BrokerConsumerGroupKeys.HEARTBEAT_INTERVAL_MS + "=" + heartbeatMs + " must be less than "
                    + BrokerConsumerGroupKeys.SESSION_TIMEOUT_MS + "=" + sessionMs);
        }
        List<String> assignors = values.list(BrokerConsumerGroupKeys.ASSIGNORS);
        if (!KNOWN_ASSIGNORS.containsAll(assignors)) {
            found.add(BrokerConsumerGroupKeys.ASSIGNORS + "=" + String.join(",", assignors)
                    + " names an unknown assignor: the valid ones are " + String.join(" and ", KNOWN_ASSIGNORS));
        }
    }

    private static Optional<String> atMost(ConfigValues values, String smaller, String larger) {
        long value = values.longValue(smaller);
        long limit = values.longValue(larger);
        return value > limit
                ? Optional.of(smaller + "=" + value + " must be at most " + larger + "=" + limit)
                : Optional.empty();
    }
}
