package io.millrace.metadata.config;

import io.millrace.metadata.config.DescribedConfig.Synonym;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigKey.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/**
 * The values that are set for a broker, by source. If a key is set in several sources, the first one in the order of the components is
 * in effect.
 *
 * @param broker dynamic values of this broker
 * @param allBrokers dynamic values of all brokers
 * @param file values that the broker was started with
 * @param defaults defaults of this cluster that differ from those of the catalogue
 */
record BrokerConfigLayers(
        Map<String, String> broker,
        Map<String, String> allBrokers,
        Map<String, String> file,
        Map<String, String> defaults) {
    @Nullable
    Object value(ConfigKey key) {
        @Nullable String text = broker.get(key.name());
        if (text == null) {
            text = allBrokers.get(key.name());
        }
        if (text == null) {
            text = file.getOrDefault(key.name(), defaultValue(key));
        }
        return text == null ? null : key.parse(text);
    }

    boolean isSet(String name) {
        return broker.containsKey(name) || allBrokers.containsKey(name) || file.containsKey(name);
    }

    BrokerConfigLayers withDefaults(Map<String, String> further) {
        Map<String, String> all = new HashMap<>(defaults);
        all.putAll(further);
        return new BrokerConfigLayers(broker, allBrokers, file, all);
    }

    private @Nullable String defaultValue(ConfigKey key) {
        return defaults.getOrDefault(key.name(), key.defaultValue());
    }

    /**
     * All values that are set for a key and for its synonyms in other units, in Kafka's order: by source, then by precedence of the
     * keys. As in Kafka, the list begins with the first value of the key itself. A value that is in effect only because of a synonym is
     * therefore described as a default.
     */
    List<Synonym> synonyms(ConfigKey key) {
        List<ConfigKey> keys = BrokerConfigs.synonyms(key.name()).stream()
                .flatMap(name -> EffectiveConfig.brokerKey(name).stream())
                .toList();
        List<Synonym> all = new ArrayList<>(dynamicSynonyms(key));
        add(all, keys, file, ConfigSource.STATIC_BROKER_CONFIG);
        keys.stream()
                .filter(each -> each.defaultValue() != null)
                .forEach(each -> all.add(new Synonym(each.name(), defaultValue(each), ConfigSource.DEFAULT_CONFIG)));
        return all.stream()
                .dropWhile(synonym -> !synonym.name().equals(key.name()))
                .toList();
    }

    /** Dynamic values of the key itself. Its synonyms in other units have none. */
    List<Synonym> dynamicSynonyms(ConfigKey key) {
        List<Synonym> found = new ArrayList<>();
        if (key.scope() != Scope.READ_ONLY) {
            add(found, List.of(key), broker, ConfigSource.DYNAMIC_BROKER_CONFIG);
            add(found, List.of(key), allBrokers, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        }
        return found;
    }

    private static void add(
            List<Synonym> synonyms, List<ConfigKey> keys, Map<String, String> values, ConfigSource source) {
        for (ConfigKey key : keys) {
            @Nullable String text = values.get(key.name());
            if (text != null) {
                synonyms.add(new Synonym(key.name(), key.sensitive() ? null : text, source));
            }
        }
    }
}
