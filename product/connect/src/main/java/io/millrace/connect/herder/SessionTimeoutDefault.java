package io.millrace.connect.herder;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigRequest;

/**
 * Gives the consumers of connectors a short session, because a lost worker keeps its partitions for that time. A default in the worker's
 * configuration would also reach consumers that refuse it. Only a policy sees the overrides of a connector before Kafka Connect uses them.
 *
 * @param configured the worker's policy, which judges the connector's own settings
 * @param ofWorker the worker's settings for all consumers
 */
record SessionTimeoutDefault(ConnectorClientConfigOverridePolicy configured, Map<String, Object> ofWorker)
        implements ConnectorClientConfigOverridePolicy {
    private static final String SESSION_MS = "10000";

    @Override
    public List<ConfigValue> validate(ConnectorClientConfigRequest request) {
        List<ConfigValue> result = configured.validate(request);
        if (request.clientType() == ConnectorClientConfigRequest.ClientType.CONSUMER && fits(request.clientProps())) {
            request.clientProps().put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, SESSION_MS);
        }
        return result;
    }

    /** With the protocol {@code consumer}, the brokers set the time. Heartbeats of a user's choice may be too rare for it. */
    private boolean fits(Map<String, Object> ofConnector) {
        Map<String, Object> all = new HashMap<>(ofWorker);
        all.putAll(ofConnector);
        return !all.containsKey(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG)
                && !all.containsKey(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG)
                && !String.valueOf(all.get(ConsumerConfig.GROUP_PROTOCOL_CONFIG))
                        .strip()
                        .equalsIgnoreCase("consumer");
    }

    @Override
    public void configure(Map<String, ?> settings) {
        configured.configure(settings);
    }

    @Override
    public void close() {
        // the herder closes the worker's policy
    }
}
