package io.millrace.connect.herder;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.connector.policy.AllConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigRequest;
import org.apache.kafka.connect.health.ConnectorType;
import org.apache.kafka.connect.sink.SinkConnector;
import org.junit.jupiter.api.Test;

class ConnectorDefaultsTest {
    private static final String SESSION = "session.timeout.ms";

    private final TransactionConflicts conflicts = new TransactionConflicts("etl");

    private static Map<String, Object> consumer(Map<String, Object> ofWorker, Map<String, Object> ofConnector) {
        Map<String, Object> overrides = new HashMap<>(ofConnector);
        var request = new ConnectorClientConfigRequest(
                "c",
                ConnectorType.SINK,
                SinkConnector.class,
                overrides,
                ConnectorClientConfigRequest.ClientType.CONSUMER);
        assertThat(new SessionTimeoutDefault(new AllConnectorClientConfigOverridePolicy(), ofWorker).validate(request))
                .hasSameSizeAs(ofConnector.keySet());
        return overrides;
    }

    @Test
    void shortensOnlyTheSessionsThatNoSettingConcerns() {
        assertThat(consumer(Map.of(), Map.of())).containsEntry(SESSION, "10000");
        assertThat(consumer(Map.of("group.protocol", "consumer"), Map.of("group.protocol", "classic")))
                .containsEntry(SESSION, "10000");
        assertThat(consumer(Map.of(), Map.of(SESSION, "60000"))).containsEntry(SESSION, "60000");
        assertThat(consumer(Map.of(SESSION, "60000"), Map.of())).isEmpty();
        assertThat(consumer(Map.of(), Map.of("group.protocol", "CONSUMER"))).doesNotContainKey(SESSION);
        assertThat(consumer(Map.of(), Map.of("heartbeat.interval.ms", "15000"))).doesNotContainKey(SESSION);
    }

    @Test
    void refusesTheToleranceOfASourceThatDoesNotExpectTransactions() {
        Map<String, String> tolerant = Map.of("errors.tolerance", "all");

        assertThat(conflicts.find(tolerant, Map.of()))
                .singleElement()
                .asString()
                .contains("exactly.once.source.support=disabled");
        assertThat(conflicts.find(tolerant, tolerant)).isEmpty();
        assertThat(conflicts.find(Map.of("errors.tolerance", "all", "exactly.once.support", "requested"), Map.of()))
                .isEmpty();
    }

    @Test
    void refusesTheOverridesWithWhichATransactionalProducerCannotStart() {
        String inFlight = "producer.override.max.in.flight.requests.per.connection";

        assertThat(conflicts.find(Map.of("producer.override.acks", "1", "exactly.once.support", "requested"), Map.of()))
                .singleElement()
                .asString()
                .contains("producer.override.acks=1", "exactly.once.source.support=disabled");
        assertThat(conflicts.find(Map.of("producer.override.retries", "0", inFlight, "6"), Map.of()))
                .hasSize(2);
        assertThat(conflicts.find(
                        Map.of("producer.override.acks", "-1", "producer.override.retries", "10", inFlight, "5"),
                        Map.of()))
                .isEmpty();
    }

    @Test
    void refusesAUserOfItsOwnWithoutATopicForOffsets() {
        Map<String, String> config = new HashMap<>(Map.of("name", "shop", "producer.override.sasl.jaas.config", "x"));
        assertThat(conflicts.find(config, Map.of())).singleElement().asString().contains("'etl-shop-*'");

        config.put("offsets.storage.topic", "shop.offsets");
        assertThat(conflicts.find(config, Map.of())).isEmpty();
    }
}
