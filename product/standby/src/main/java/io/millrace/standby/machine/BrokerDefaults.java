package io.millrace.standby.machine;

import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;

/** The defaults of each running broker of a cluster for the keys of {@link PinnedDefaults}. Brokers can have different ones. */
public record BrokerDefaults(Collection<Map<String, String>> byBroker) {
    public static BrokerDefaults of(Collection<Config> brokers) {
        return new BrokerDefaults(
                brokers.stream().map(BrokerDefaults::topicValues).toList());
    }

    private static Map<String, String> topicValues(Config broker) {
        Map<String, String> values = new HashMap<>();
        for (String key : PinnedDefaults.KEYS) {
            TopicConfigs.catalogue().require(key).brokerKeys().stream()
                    .flatMap(synonym -> value(broker, synonym).stream())
                    .findFirst()
                    .ifPresent(value -> values.put(key, value));
        }
        return values;
    }

    private static Optional<String> value(Config broker, ConfigKey.Synonym synonym) {
        return Optional.ofNullable(broker.get(synonym.name()))
                .flatMap(entry -> Optional.ofNullable(entry.value()))
                .map(text -> synonym.factor() == 1
                        ? text
                        : Long.toString(Math.max(-1, Long.parseLong(text.strip()) * synonym.factor())));
    }

    boolean agreeOn(String key) {
        return values(key).distinct().count() <= 1;
    }

    /** Where the brokers differ, the topic inherits what deletes the least. Any of them can lead it. */
    TopicDefinition withSafestInherited(TopicDefinition topic) {
        Map<String, String> inherited = new TreeMap<>(topic.inherited());
        for (String key : PinnedDefaults.KEYS) {
            if (!agreeOn(key)) {
                inherited.computeIfPresent(
                        key, (_, given) -> values(key).reduce(given, (a, b) -> DelayedLosses.safest(key, a, b)));
            }
        }
        return new TopicDefinition(topic.name(), topic.id(), topic.partitions(), topic.own(), inherited);
    }

    private Stream<String> values(String key) {
        return byBroker.stream().flatMap(broker -> Stream.ofNullable(broker.get(key)));
    }
}
