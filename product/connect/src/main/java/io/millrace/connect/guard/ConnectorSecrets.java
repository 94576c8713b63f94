package io.millrace.connect.guard;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import io.millrace.system.UntrustedText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.rest.entities.ConfigKeyInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows the secrets of a configuration: from the declarations of its plug-in, and from the worker's providers. Safe for any thread. */
public final class ConnectorSecrets implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorSecrets.class);
    private static final Set<String> USUAL_PROVIDERS = Set.of("env", "file", "dir");

    private final Herder herder;
    private final Map<String, ConfigProvider> providers = new HashMap<>();
    private final Cache<String, Set<String>> declared =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    public ConnectorSecrets(Herder herder, WorkerConfig config) {
        this.herder = herder;
        for (String name : config.getList(WorkerConfig.CONFIG_PROVIDERS_CONFIG)) {
            ConfigProvider provider = herder.plugins()
                    .newConfigProvider(
                            config,
                            WorkerConfig.CONFIG_PROVIDERS_CONFIG + '.' + name,
                            Plugins.ClassLoaderUsage.PLUGINS);
            if (provider != null) {
                providers.put(name, provider);
            }
        }
    }

    /** Kafka Connect allows null as a value. */
    public static Map<String, String> configOf(@Nullable ConnectorInfo connector) {
        return connector == null ? Map.of() : new TreeMap<>(Maps.filterValues(connector.config(), Objects::nonNull));
    }

    public SecretMask mask(Map<String, String> config) {
        Set<String> keys =
                declared.asMap().computeIfAbsent(config.getOrDefault("connector.class", ""), this::passwordKeys);
        return new SecretMask(keys, Suppliers.memoize(() -> values(config, keys)));
    }

    private Set<String> passwordKeys(String connectorClass) {
        try {
            return herder.connectorPluginConfig(connectorClass).stream()
                    .filter(key -> key.type().equals(ConfigDef.Type.PASSWORD.name()))
                    .map(ConfigKeyInfo::name)
                    .collect(Collectors.toSet());
        } catch (ConnectException e) {
            LOG.debug(
                    "The names of keys decide what is secret, because this worker lacks the plug-in {}",
                    connectorClass,
                    e);
            return Set.of();
        }
    }

    /** Whatever a provider gives is a secret. */
    private Set<String> values(Map<String, String> config, Set<String> keys) {
        Map<String, String> all = new HashMap<>(config);
        Set<String> secretKeys = new HashSet<>(keys);
        for (String reference : references(config).map(MatchResult::group).toList()) {
            all.put(reference, reference);
            secretKeys.add(reference);
        }
        try {
            Map<String, String> resolved =
                    new ConfigTransformer(providers).transform(all).data();
            Set<String> values = SecretMask.valuesIn(resolved, secretKeys);
            values.removeAll(secretKeys); // references without a value
            return values;
        } catch (KafkaException e) {
            LOG.debug("A provider has failed, so the connector has not got its secrets either", e);
            return SecretMask.valuesIn(config, keys);
        }
    }

    private Stream<MatchResult> references(Map<String, String> config) {
        return config.values().stream()
                .flatMap(value ->
                        ConfigTransformer.DEFAULT_PATTERN.matcher(value).results())
                .filter(reference ->
                        providers.containsKey(reference.group(1)) || USUAL_PROVIDERS.contains(reference.group(1)));
    }

    /** Kafka Connect would pass such a reference to the connector as if it were the password. */
    Optional<String> firstUnresolved(Map<String, String> config) {
        return references(config)
                .map(MatchResult::group)
                .filter(reference -> !resolves(reference))
                .findFirst();
    }

    private boolean resolves(String reference) {
        try {
            return !reference.equals(new ConfigTransformer(providers)
                    .transform(Map.of("", reference))
                    .data()
                    .get(""));
        } catch (KafkaException e) {
            LOG.warn("Cannot resolve {}: {}", UntrustedText.oneLine(reference), UntrustedText.oneLine(e.toString()));
            return false;
        }
    }

    @Override
    public void close() {
        providers.forEach((name, provider) -> Utils.closeQuietly(provider, "the provider " + name));
    }
}
