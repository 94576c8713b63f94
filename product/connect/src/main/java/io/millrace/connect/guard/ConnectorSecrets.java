package io.millrace.connect.guard;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import io.millrace.api.connector.ConnectorComparison;
import io.millrace.api.connector.SecretText;
import io.millrace.system.UntrustedText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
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
    private static final Set<String> TEXT_TYPES = Set.of("STRING", "LIST", "PASSWORD");
    private static final int HANDED_OUT_CHARS_MAX = 8 << 20;
    private static final int ENTRY_CHARS = 100;

    private final Herder herder;
    private final Map<String, ConfigProvider> providers = new HashMap<>();
    private final Cache<String, SecretMask.Declared> declared =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    /** The secrets that plug-ins have got on this worker. A task that stops can still log those of its former configuration. */
    private final Cache<String, Boolean> handedOut = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(HANDED_OUT_CHARS_MAX)
            .<String, Boolean>weigher((secret, _) -> secret.length() + ENTRY_CHARS)
            .build();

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
        SecretMask.Declared keys = declared(config);
        return new SecretMask(keys, Suppliers.memoize(() -> SecretMask.valuesIn(config, resolved(config), keys)));
    }

    /** Keeps the secrets of a configuration out of the log. Call it before a plug-in gets the configuration. */
    public void remember(Map<String, String> written, Map<String, String> resolved) {
        Map<String, String> config = Maps.filterValues(written, Objects::nonNull);
        remember(SecretMask.valuesIn(config, Maps.filterValues(resolved, Objects::nonNull), declared(config)));
    }

    void remember(Set<String> secrets) {
        secrets.forEach(secret -> handedOut.put(secret, true));
    }

    /** Hides the secrets of all connectors in a line of the log. It calls neither the herder nor a provider, which log themselves. */
    public String scrubLog(String text) {
        return SecretText.hideInMessage(
                SecretMask.hideAll(text, handedOut.asMap().keySet()));
    }

    /** The keys whose values differ from those of a stored connector, or that it lacks. */
    public ConnectorComparison compare(ConnectorComparison.Request request) {
        Map<String, String> stored = configOf(herder.connectorInfo(request.name()));
        SecretMask mask = mask(stored);
        return new ConnectorComparison(request.config().entrySet().stream()
                .filter(setting -> {
                    String before = stored.get(setting.getKey());
                    return before == null
                            || !(before.equals(setting.getValue())
                                    || mask.standsFor(setting.getKey(), setting.getValue(), before));
                })
                .map(Map.Entry::getKey)
                .toList());
    }

    private SecretMask.Declared declared(Map<String, String> config) {
        return declared.asMap()
                .computeIfAbsent(config.getOrDefault("connector.class", ""), this::declaredByPlugin)
                .withShownKeys(config);
    }

    private SecretMask.Declared declaredByPlugin(String connectorClass) {
        Set<String> passwords = new HashSet<>();
        Set<String> harmless = new HashSet<>();
        try {
            for (ConfigKeyInfo key : herder.connectorPluginConfig(connectorClass)) {
                if (key.type().equals(ConfigDef.Type.PASSWORD.name())) {
                    passwords.add(key.name());
                } else if (!TEXT_TYPES.contains(key.type())) {
                    harmless.add(key.name());
                }
            }
        } catch (ConnectException e) {
            LOG.debug(
                    "The names of keys decide what is secret, because this worker lacks the plug-in {}",
                    connectorClass,
                    e);
        }
        return new SecretMask.Declared(passwords, harmless);
    }

    private Map<String, String> resolved(Map<String, String> config) {
        try {
            return new ConfigTransformer(providers).transform(config).data();
        } catch (KafkaException e) {
            LOG.debug("A provider has failed, so the connector has not got its secrets either", e);
            return config;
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
