package io.millrace.cli.config;

import io.millrace.cli.config.KeyVerdict.Status;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.server.BrokerConfig;
import io.millrace.server.KafkaClusterKeys;
import io.millrace.server.settings.InsecureListenerException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Checks a broker's configuration file with the catalogue and the parser that {@code millrace start} uses. */
final class PropertiesCheck {
    /** Stands in for the key if a problem names none. */
    private static final String WHOLE_FILE = "(file)";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]+}");

    private final Map<String, String> properties;
    private final Map<String, KeyVerdict> verdicts = new TreeMap<>();

    private PropertiesCheck(Map<String, String> properties) {
        this.properties = properties;
    }

    /** Returns a verdict for each key, the most urgent ones first. */
    static List<KeyVerdict> check(Map<String, String> properties) {
        var check = new PropertiesCheck(properties);
        properties.forEach((name, value) -> check.verdicts.put(name, check.checkAlone(name, value.strip())));
        check.checkTogether();
        return check.verdicts.values().stream()
                .sorted(Comparator.comparing(KeyVerdict::status))
                .toList();
    }

    private KeyVerdict checkAlone(String name, String value) {
        Optional<ConfigKey> key = EffectiveConfig.brokerKey(BrokerConfigs.currentName(name));
        if (key.isEmpty() && !BrokerConfig.environmentVariables().contains(StaticConfig.environmentVariable(name))) {
            // Without a plug-in, checkTogether reports the key as unknown.
            return new KeyVerdict(
                    name, Status.NO_EFFECT, "Belongs to a plug-in, which Millrace does not load. Remove it.");
        }
        if (key.isPresent() && !key.get().hasEffect()) {
            return new KeyVerdict(name, Status.NO_EFFECT, KeyAdvice.instead(name, properties));
        }
        if (PLACEHOLDER.matcher(value).find()) {
            String variable = StaticConfig.environmentVariable(BrokerConfigs.currentName(name));
            return new KeyVerdict(
                    name,
                    Status.INVALID,
                    "Millrace does not replace ${...}. Write the value itself"
                            + (BrokerConfig.environmentVariables().contains(variable)
                                    ? ", or set " + variable + " instead."
                                    : "."));
        }
        return KeyAdvice.difference(name, value, properties).orElseGet(() -> new KeyVerdict(name, Status.WORKS, ""));
    }

    /** The parser stops at some problems, so it runs again without the invalid keys until it finds no more. */
    private void checkTogether() {
        Map<String, String> remaining = new HashMap<>(properties);
        removeInvalid(remaining);
        boolean isValid;
        do {
            isValid = parse(remaining, Map.of("insecure", "true"));
        } while (removeInvalid(remaining));
        if (isValid) {
            parse(remaining, Map.of());
            checkCluster(remaining);
        }
    }

    private void checkCluster(Map<String, String> file) {
        try {
            new KafkaClusterKeys(file).checkFile(BrokerConfig.of(file, Map.of(), Map.of("insecure", "true")));
        } catch (InvalidSettingsException e) {
            e.problems()
                    .forEach(problem -> report(
                            problem.keys(),
                            Status.WORKS_DIFFERENTLY,
                            "Startup fails, because " + problem.message() + '.',
                            file));
        }
    }

    private boolean removeInvalid(Map<String, String> remaining) {
        boolean removed = remaining
                .keySet()
                .removeAll(verdicts.values().stream()
                        .filter(KeyVerdict::isInvalid)
                        .map(KeyVerdict::key)
                        .collect(Collectors.toSet()));
        if (properties.containsKey(BrokerConfigs.LISTENERS) && !remaining.containsKey(BrokerConfigs.LISTENERS)) {
            remaining.remove(BrokerConfigs.ADVERTISED_LISTENERS); // it would not match the default listener
        }
        return removed;
    }

    /** Reports the problems, and returns whether there are none. */
    private boolean parse(Map<String, String> file, Map<String, String> options) {
        try {
            BrokerConfig.of(file, Map.of(), options);
            return true;
        } catch (InsecureListenerException e) {
            report(
                    e.problems().getFirst().keys(),
                    Status.WORKS_DIFFERENTLY,
                    "Startup fails, because " + e.reason(),
                    file);
        } catch (InvalidSettingsException e) {
            e.problems().forEach(problem -> report(problem.keys(), Status.INVALID, problem.message(), file));
        } catch (InvalidConfigurationException e) {
            report(List.of(), Status.INVALID, String.valueOf(e.getMessage()), file);
        }
        return false;
    }

    /** Assigns a problem to the first of its keys that the file sets, under any name. */
    private void report(List<String> keys, Status status, String advice, Map<String, String> file) {
        String key = keys.stream()
                .flatMap(cause -> file.keySet().stream()
                        .filter(name ->
                                name.equals(cause) || BrokerConfig.keyOf(name).equals(cause)))
                .findFirst()
                .orElse(WHOLE_FILE);

        verdicts.put(key, new KeyVerdict(key, status, advice));
    }
}
