package io.millrace.cli.apply.file;

import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.QueueSpec;
import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.group.QueueSetup;
import io.millrace.insight.change.SettingText;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.config.SimilarKeys;
import io.millrace.metadata.config.keys.ConfigCatalogue;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.GroupConfigs.Queues;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.internals.Topic;

/** Reads and writes the entries of topics and queues. */
final class TopicEntries {
    /** The group keys that have a field of their own, which is named as the option of {@code queue create}. */
    static final Map<String, String> QUEUE_KEYS = Map.of(
            "attempts", QueueSetup.ATTEMPTS,
            "backoff", Queues.BACKOFF_MS.name(),
            "maxBackoff", Queues.BACKOFF_MAX_MS.name(),
            "lock", QueueSetup.LOCK,
            "delay", Queues.DELAY_MS.name(),
            "order", Queues.ORDER.name(),
            "deadLetters", GroupConfigs.DEAD_LETTER_TOPIC);

    /** Leaves a setting of a queue to the brokers, although queues have a default for it. */
    private static final String UNSET = "unset";

    private TopicEntries() {}

    static TopicSpec readTopic(YamlValue entry) {
        Topic.validate(entry.name(), "The topic's name", reason -> {
            throw entry.error(reason + '.');
        });
        if (InternalTopics.isOfBrokersOrWorkers(entry.name())) {
            throw entry.error(
                    entry.name() + " is an internal topic, which the cluster creates itself. Remove it from the file.");
        }
        Map<String, String> config = new TreeMap<>();
        for (YamlValue setting : entry.as(FileShape.TOPIC).entriesOf("config")) {
            if (SettingText.isTransient(setting.name())) {
                throw setting.error("Reassignments set and remove " + setting.name() + ". Remove it from the file.");
            }
            if (TopicConfigs.find(setting.name()).isEmpty()) {
                refuseMisspelling(setting, TopicConfigs.catalogue());
            }
            config.put(setting.name(), value(setting.name(), setting));
        }
        return new TopicSpec(
                entry.find("partitions")
                        .map(value -> value.positive(Integer.MAX_VALUE))
                        .orElse(Resources.UNSET),
                entry.find("replicationFactor")
                        .map(value -> value.positive(Short.MAX_VALUE))
                        .orElse(Resources.UNSET),
                config);
    }

    /** Other unknown keys are left to the cluster, which may be another product. */
    private static void refuseMisspelling(YamlValue setting, ConfigCatalogue catalogue) {
        Optional<String> meant =
                SimilarKeys.nearest(setting.name(), catalogue.keys().stream().map(ConfigKey::name));
        if (meant.isPresent() && !meant.get().equals(setting.name())) {
            throw setting.error("Unknown setting '" + setting.name() + "'. Did you mean " + meant.get() + '?');
        }
    }

    private static String value(String key, YamlValue setting) {
        try {
            return SettingText.parse(key, setting.joined());
        } catch (IllegalArgumentException e) {
            throw setting.invalid(String.valueOf(e.getMessage()));
        }
    }

    static QueueSpec readQueue(YamlValue entry) {
        Map<String, YamlValue> settings = new TreeMap<>();
        for (YamlValue setting : entry.as(FileShape.QUEUE).entriesOf("config")) {
            refuseMisspelling(setting, GroupConfigs.catalogue());
            if (!QueueSetup.isQueueKey(setting.name())) {
                throw setting.error(setting.name() + " is not a setting of share groups. Remove it.");
            }
            settings.put(setting.name(), setting);
        }
        for (YamlValue field : entry.entries()) {
            String key = QUEUE_KEYS.get(field.name());
            if (key != null && settings.put(key, field) != null) {
                throw field.error(field.name() + " sets " + key + ", which is also in config. Keep one of them.");
            }
            if (key != null && SettingText.isTime(key) && field.text().strip().matches("[1-9]\\d*")) {
                throw field.invalid("a time with its unit, such as 500ms, 30s or 15m");
            }
        }
        Map<String, String> config = new TreeMap<>(QueueSetup.defaults(entry.name()));
        settings.forEach((key, setting) -> {
            if (setting.text().equals(UNSET) || setting.text().isBlank()) {
                config.remove(key);
            } else {
                config.put(key, value(key, setting));
            }
        });
        return new QueueSpec(
                entry.find("topic")
                        .map(names ->
                                names.anyNumber().stream().map(YamlValue::word).toList()),
                config);
    }

    /** Leaves out the usual number of replicas, so that the file also fits a cluster of another size. */
    static Map<String, Object> write(TopicSpec topic, int usualReplicas) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("partitions", topic.partitions());
        if (topic.replicas() != Resources.UNSET && topic.replicas() != usualReplicas) {
            entry.put("replicationFactor", topic.replicas());
        }
        putConfig(entry, topic.config());
        return entry;
    }

    static Map<String, Object> write(String name, QueueSpec queue) {
        Map<String, String> config = new TreeMap<>(queue.config());
        Map<String, String> defaults = QueueSetup.defaults(name);
        defaults.keySet().forEach(key -> config.putIfAbsent(key, UNSET));
        Map<String, Object> entry = new LinkedHashMap<>();
        queue.topics().ifPresent(names -> entry.put("topic", names.size() == 1 ? names.getFirst() : names));
        for (String field : FileShape.QUEUE.fields()) {
            String key = QUEUE_KEYS.getOrDefault(field, "");
            Optional.ofNullable(config.remove(key)).ifPresent(value -> entry.put(field, typed(key, value)));
        }
        config.entrySet().removeAll(defaults.entrySet());
        putConfig(entry, config);
        return entry;
    }

    private static void putConfig(Map<String, Object> entry, Map<String, String> config) {
        Map<String, Object> values = new TreeMap<>();
        config.forEach((key, value) -> values.put(key, typed(key, value)));
        if (!values.isEmpty()) {
            entry.put("config", values);
        }
    }

    /** Longer numbers stay text, because other tools would round them. */
    static Object typed(String key, String value) {
        String text = SettingText.readable(key, value);
        if (text.matches("0|-?[1-9]\\d{0,14}")) {
            return Long.valueOf(text);
        }
        return text.equals("true") || text.equals("false") ? Boolean.valueOf(text) : text;
    }
}
