package io.millrace.metadata.config;

import io.millrace.metadata.config.InvalidSettingsException.Problem;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.BrokerSaslKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.KafkaBrokerKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration that a broker was started with, from file, command line and environment. Immutable.
 *
 * @param values the values that are set, as text, by names from {@link BrokerConfigs#catalogue()} and {@link ListenerKeys}
 * @param withoutEffect keys that are set and have no effect, for {@link KeysWithoutEffect#warning}
 */
public record StaticConfig(Map<String, String> values, List<String> withoutEffect) {
    public static final StaticConfig EMPTY = new StaticConfig(Map.of(), List.of());

    private static final String ENVIRONMENT_PREFIX = "MILLRACE_";

    public StaticConfig {
        values = Map.copyOf(values);
        withoutEffect = List.copyOf(withoutEffect);
    }

    /**
     * @param properties keys and values as the operator wrote them, possibly for Apache Kafka
     * @throws InvalidConfigurationException with one line for each problem: an unknown key, an invalid value, or values that contradict
     *     each other
     */
    public static StaticConfig parse(Map<String, String> properties) {
        Map<String, String> values = new HashMap<>();
        List<String> withoutEffect = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        boolean hasPlugins = KafkaBrokerKeys.namePlugin(properties.keySet());
        new TreeMap<>(properties).forEach((name, text) -> {
            try {
                parse(name, text.trim(), hasPlugins, values, withoutEffect);
            } catch (InvalidConfigurationException e) {
                problems.add(Problem.of(String.valueOf(e.getMessage()), name));
            }
        });
        if (problems.isEmpty()) {
            ConfigValues parsed = EffectiveConfig.staticValues(new StaticConfig(values, List.of()));
            problems.addAll(BrokerConfigConflicts.find(parsed));
            deriveTieredStorage(parsed, values, withoutEffect)
                    .ifPresent(problem -> problems.add(Problem.of(problem, BrokerRemoteKeys.SYSTEM_ENABLE)));
            deriveTokenLogins(parsed, values)
                    .ifPresent(problem -> problems.add(Problem.of(problem, BrokerBearerTokenKeys.ISSUER)));
            deriveGroupsClaim(values)
                    .ifPresent(problem -> problems.add(Problem.of(problem, BrokerBearerTokenKeys.GROUPS_CLAIM)));
        }
        if (!problems.isEmpty()) {
            throw new InvalidSettingsException(problems);
        }
        return new StaticConfig(values, withoutEffect);
    }

    /** Makes Kafka's switch for tiered storage follow {@code remote.storage.url}. Returns the problem if it contradicts that key. */
    private static Optional<String> deriveTieredStorage(
            ConfigValues parsed, Map<String, String> values, List<String> withoutEffect) {
        String key = BrokerRemoteKeys.SYSTEM_ENABLE;
        if (BrokerRemoteKeys.url(parsed).isEmpty()) {
            if (values.remove(key) != null && parsed.bool(key)) {
                withoutEffect.add(key);
            }
            return Optional.empty();
        }
        return values.put(key, "true") != null && !parsed.bool(key)
                ? Optional.of(key + "=false contradicts " + BrokerRemoteKeys.URL + ". Remove one of them")
                : Optional.empty();
    }

    /** Makes Kafka's keys for OAUTHBEARER follow {@code oidc.issuer}. Returns the problem if they contradict that key. */
    private static Optional<String> deriveTokenLogins(ConfigValues parsed, Map<String, String> values) {
        String issuer = values.getOrDefault(BrokerBearerTokenKeys.OIDC_ISSUER, "");
        if (issuer.isEmpty()) {
            return Optional.empty();
        }
        values.putIfAbsent(
                BrokerSaslKeys.MECHANISMS, String.join(",", parsed.list(BrokerSaslKeys.MECHANISMS)) + ",OAUTHBEARER");
        Set<String> audiences = new LinkedHashSet<>(parsed.list(BrokerBearerTokenKeys.AUDIENCE));
        audiences.add(parsed.string(BrokerBearerTokenKeys.OIDC_CLIENT_ID));
        values.put(BrokerBearerTokenKeys.AUDIENCE, String.join(",", audiences));
        return Optional.ofNullable(values.put(BrokerBearerTokenKeys.ISSUER, issuer))
                .filter(other -> !other.equals(issuer))
                .map(other -> BrokerBearerTokenKeys.ISSUER + '=' + other + " contradicts "
                        + BrokerBearerTokenKeys.OIDC_ISSUER + '=' + issuer + ". Remove one of them");
    }

    /** Makes the older key follow {@code oidc.groups.claim}. Returns the problem if they contradict each other. */
    private static Optional<String> deriveGroupsClaim(Map<String, String> values) {
        String claim = values.getOrDefault(BrokerBearerTokenKeys.OIDC_GROUPS_CLAIM, "");
        if (claim.isEmpty()) {
            return Optional.empty();
        }
        return Optional.ofNullable(values.put(BrokerBearerTokenKeys.GROUPS_CLAIM, claim))
                .filter(other -> !other.equals(claim))
                .map(other -> BrokerBearerTokenKeys.GROUPS_CLAIM + '=' + other + " contradicts "
                        + BrokerBearerTokenKeys.OIDC_GROUPS_CLAIM + '=' + claim + ". Remove one of them");
    }

    /**
     * Parses one property into the values or the keys without effect.
     *
     * @param hasPlugins whether Kafka plug-ins are configured, to which unknown keys may belong
     */
    private static void parse(
            String name, String text, boolean hasPlugins, Map<String, String> values, List<String> withoutEffect) {
        Optional<ConfigKey> found =
                BrokerConfigs.catalogue().find(BrokerConfigs.currentName(name)).or(() -> ListenerKeys.find(name));
        if (found.isPresent()) {
            ConfigKey key = found.get();
            key.parse(text);
            @Nullable String other = values.put(key.name(), text);
            if (other != null && !other.equals(text)) {
                throw new InvalidConfigurationException(key.name() + "=" + text + " contradicts " + other
                        + ", which is set under another name of the same key. Remove one of them");
            }
            if (!key.hasEffect()) {
                withoutEffect.add(name);
            }
        } else if (name.equals(KafkaAuthorizer.KEY)) {
            if (!text.isEmpty()) {
                KafkaAuthorizer.requireSameRules(text);
                withoutEffect.add(name);
            }
        } else if (KafkaBrokerKeys.find(name).isPresent()
                || (hasPlugins && SimilarKeys.hint(name).isEmpty())) {
            withoutEffect.add(name);
        } else {
            throw new InvalidConfigurationException("Unknown broker config name: " + name + SimilarKeys.hint(name));
        }
    }

    /**
     * The broker keys that are set by environment variables: MILLRACE_NUM_PARTITIONS sets num.partitions. Ignores other variables with
     * the prefix, because not all of them are broker keys.
     */
    public static Map<String, String> fromEnvironment(Map<String, String> environment) {
        Map<String, String> properties = new TreeMap<>();
        for (ConfigKey key : BrokerConfigs.catalogue().keys()) {
            @Nullable String value = environment.get(environmentVariable(key.name()));
            if (value != null) {
                properties.put(key.name(), value);
            }
        }
        return properties;
    }

    /** The name of the environment variable that sets a key. */
    public static String environmentVariable(String key) {
        return ENVIRONMENT_PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    /** Whether the value of a key must not be shown. */
    public static boolean isSecret(String name) {
        return BrokerConfigs.catalogue()
                .find(name)
                .or(() -> ListenerKeys.find(name))
                .filter(ConfigKey::sensitive)
                .isPresent();
    }

    /** Adds a value that became known during startup, such as node.id. */
    public StaticConfig with(String key, String value) {
        BrokerConfigs.catalogue().parse(key, value);
        Map<String, String> extended = new HashMap<>(values);
        extended.put(key, value);
        return new StaticConfig(extended, withoutEffect);
    }

    /** Without values, as some are secrets. */
    @Override
    public String toString() {
        return "StaticConfig" + new TreeSet<>(values.keySet());
    }
}
