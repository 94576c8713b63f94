package io.millrace.cli.apply.plan;

import io.millrace.insight.change.SettingText;
import io.millrace.metadata.config.keys.BrokerClusterKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.registry.state.CompatibilityLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The properties of a cluster that decide which changes it allows, and what they do.
 *
 * @param brokers the number of those that can get replicas now
 * @param brokerConfig empty if the user may not read it
 * @param inherited the defaults that the topics which were read show
 * @param unsupported the reason why the cluster has nothing in a section, and takes nothing
 * @param isOpen whether clients log in, and have full access until there is an ACL
 * @param hidesQueues whether queues may exist that the user cannot list or read
 * @param inactiveGroups groups of users that match no client
 * @param defaultLevels the compatibility level that each subject of the files has without one of its own
 * @param workers the groups of Connect workers that run
 * @param logins read only if the files have users, or can remove access
 */
public record ClusterTraits(
        int brokers,
        Map<String, String> brokerConfig,
        Map<String, String> inherited,
        Map<Section, String> unsupported,
        boolean isOpen,
        boolean hidesQueues,
        Set<String> inactiveGroups,
        Map<String, CompatibilityLevel> defaultLevels,
        List<String> workers,
        Connectors connectors,
        Logins logins) {
    /**
     * @param problems the state and the problem of each connector that does not work
     * @param uncompared the reason why the hidden values of a connector could not be compared with the files
     * @param topics those that each connector uses, also one outside the prefixes. Read only for pruning topics
     */
    public record Connectors(
            Map<String, String> problems, Map<String, String> uncompared, Map<String, Predicate<String>> topics) {
        public static Connectors empty() {
            return new Connectors(new HashMap<>(), new HashMap<>(), new TreeMap<>());
        }
    }

    /**
     * @param own the user with whose password the command has logged in
     * @param host the address that a broker sees of the command; {@link #ANY_HOST} if it does not tell
     * @param superUsers their principals, as far as the user may read them
     * @param uncompared the reason why the passwords of the files could not be compared
     */
    public record Logins(Optional<String> own, String host, Set<String> superUsers, Optional<String> uncompared) {
        public static final String ANY_HOST = "*";
        public static final Logins UNKNOWN = new Logins(Optional.empty(), ANY_HOST, Set.of(), Optional.empty());
    }

    public Optional<String> name() {
        return Optional.ofNullable(brokerConfig.get(BrokerClusterKeys.NAME)).filter(name -> !name.isBlank());
    }

    /** The value that a topic has without one of its own. Empty if the user may not know. */
    Optional<String> topicDefault(String name) {
        if (inherited.containsKey(name)) {
            return Optional.of(SettingText.canonical(name, inherited.get(name)));
        }
        Optional<ConfigKey> key = TopicConfigs.find(name);
        List<ConfigKey.Synonym> synonyms = key.map(ConfigKey::brokerKeys).orElse(List.of());
        if (synonyms.isEmpty()) {
            return key.flatMap(known -> Optional.ofNullable(known.defaultValue()));
        }
        for (ConfigKey.Synonym synonym : synonyms) {
            String value = brokerConfig.get(synonym.name());
            if (value != null) {
                return Optional.of(
                        synonym.factor() == 1
                                ? SettingText.canonical(name, value)
                                : Long.toString(Math.max(-1, Long.parseLong(value.strip()) * synonym.factor())));
            }
        }
        return Optional.empty();
    }
}
