package io.millrace.connect.herder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.runtime.ConnectorConfig;
import org.apache.kafka.connect.runtime.SourceConnectorConfig;

/**
 * Finds the settings of a source that have another effect in transactions, which Millrace uses by default and Apache Kafka does not. Pure.
 *
 * @param group of the workers
 */
record TransactionConflicts(String group) {
    private static final String WITHOUT_TRANSACTIONS =
            "run it on a group of workers with exactly.once.source.support=disabled.";

    /** @param values a regular expression */
    private record Setting(String key, String values) {}

    private static final List<Setting> IMPOSSIBLE = List.of(
            new Setting("producer.override.acks", "[01]"),
            new Setting("producer.override.retries", "0"),
            new Setting("producer.override.max.in.flight.requests.per.connection", "[6-9]|[1-9]\\d+"));

    /**
     * Returns the reasons to refuse a configuration. One that names {@code exactly.once.support} expects transactions.
     *
     * @param stored the present configuration, whose settings stay allowed; empty for a new connector
     */
    List<String> find(Map<String, String> config, Map<String, String> stored) {
        List<String> refusals = new ArrayList<>(findImpossible(config));
        if (config.get(SourceConnectorConfig.EXACTLY_ONCE_SUPPORT_CONFIG) != null) {
            return refusals;
        }
        if (toleratesErrors(config) && !toleratesErrors(stored)) {
            refusals.add(
                    "errors.tolerance=all cannot skip a record that the brokers refuse, such as a too large one, because"
                            + " these workers write sources in transactions. Add exactly.once.support=requested to skip only"
                            + " the errors of converters and transformations, or " + WITHOUT_TRANSACTIONS);
        }
        if (writesSharedOffsetsAsOwnUser(config) && !writesSharedOffsetsAsOwnUser(stored)) {
            refusals.add("The user in producer.override.* would have to write the offsets of all connectors, because"
                    + " these workers write sources in transactions. Set offsets.storage.topic to a topic that this"
                    + " user and the workers may use, and allow the user the transactional ids '" + group + '-'
                    + config.get(ConnectorConfig.NAME_CONFIG) + "-*'. Or " + WITHOUT_TRANSACTIONS);
        }
        return refusals;
    }

    /** A transactional producer does not start with these settings. */
    private static List<String> findImpossible(Map<String, String> config) {
        return IMPOSSIBLE.stream()
                .filter(each -> String.valueOf(config.get(each.key())).strip().matches(each.values()))
                .map(each -> each.key() + '=' + config.get(each.key())
                        + " is not possible, because these workers write sources in transactions. Remove it, or "
                        + WITHOUT_TRANSACTIONS)
                .toList();
    }

    private static boolean toleratesErrors(Map<String, String> config) {
        return String.valueOf(config.get(ConnectorConfig.ERRORS_TOLERANCE_CONFIG))
                .strip()
                .equalsIgnoreCase("all");
    }

    private static boolean writesSharedOffsetsAsOwnUser(Map<String, String> config) {
        return config.get(SourceConnectorConfig.OFFSETS_TOPIC_CONFIG) == null
                && config.keySet().stream()
                        .anyMatch(key -> key.equals("producer.override.sasl.jaas.config")
                                || key.startsWith("producer.override.ssl.keystore."));
    }
}
