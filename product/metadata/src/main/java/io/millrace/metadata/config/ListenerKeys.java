package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerQuotaKeys;
import io.millrace.metadata.config.keys.BrokerSaslKeys;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Broker keys that are set for a single listener, as {@code listener.name.NAME.KEY} with the name in lower case. */
public final class ListenerKeys {
    private static final String PREFIX = "listener.name.";
    private static final List<String> CONNECTION_KEYS =
            List.of(BrokerConfigs.MAX_CONNECTIONS, BrokerQuotaKeys.CONNECTION_RATE);

    /** A listener's name can contain dots, so the key is found by the beginning of its own name. */
    private static final List<String> KEY_PREFIXES = List.of(".ssl.", ".sasl.");

    private ListenerKeys() {}

    /** The name under which a broker key is set for one listener. */
    public static String name(String listener, String key) {
        return PREFIX + listener.toLowerCase(Locale.ROOT) + '.' + key;
    }

    /** The static values of a listener: its own, or else those of all listeners. */
    public static ConfigValues values(StaticConfig staticConfig, String listener) {
        return new ConfigValues(name -> {
            ConfigKey key = BrokerConfigs.catalogue().require(name);
            @Nullable String text = staticConfig.values().get(name(listener, name));
            if (text == null) {
                text = staticConfig.values().getOrDefault(name, key.defaultValue());
            }
            return text == null ? null : key.parse(text);
        });
    }

    /**
     * The static values of a listener for one SASL mechanism. As in Kafka, {@code listener.name.NAME.MECHANISM.KEY} comes
     * before the listener's own value.
     */
    public static ConfigValues values(StaticConfig staticConfig, String listener, String mechanism) {
        ConfigValues general = values(staticConfig, listener);
        return new ConfigValues(name -> {
            String own = name(listener, mechanism.toLowerCase(Locale.ROOT) + '.' + name);
            @Nullable String text = staticConfig.values().get(own);
            return text == null
                    ? general.find(name).orElse(null)
                    : BrokerConfigs.catalogue().require(name).parse(text);
        });
    }

    /** Finds the broker key for the name of a listener's key. The result has that name. */
    static Optional<ConfigKey> find(String name) {
        if (!name.startsWith(PREFIX)) {
            return Optional.empty();
        }
        for (String key : CONNECTION_KEYS) {
            if (name.endsWith('.' + key) && name.length() > PREFIX.length() + 1 + key.length()) {
                return Optional.of(BrokerConfigs.catalogue().require(key).withName(name));
            }
        }
        if (name.endsWith('.' + BrokerSaslKeys.PLAIN_USERS.name())) {
            return Optional.of(BrokerSaslKeys.PLAIN_USERS.withName(name));
        }
        return KEY_PREFIXES.stream()
                .map(prefix -> name.indexOf(prefix, PREFIX.length()))
                .filter(index -> index > 0)
                .flatMap(index -> BrokerConfigs.catalogue().find(name.substring(index + 1)).stream())
                .map(key -> (BrokerTlsKeys.STORES.contains(key.name()) ? key.perBroker() : key).withName(name))
                .findFirst();
    }
}
