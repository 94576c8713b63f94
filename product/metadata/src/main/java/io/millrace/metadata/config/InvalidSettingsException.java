package io.millrace.metadata.config;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Rejects a broker's configuration, and names the keys that cause each problem. The message has one line for each. */
public class InvalidSettingsException extends InvalidConfigurationException {
    private static final long serialVersionUID = 1;

    private final transient List<Problem> problems;

    /** @param keys the keys involved, the most likely cause first */
    public record Problem(String message, List<String> keys) {
        public static Problem of(String message, String... keys) {
            return new Problem(message, List.of(keys));
        }
    }

    public InvalidSettingsException(List<Problem> problems) {
        super(problems.stream().map(Problem::message).collect(Collectors.joining(System.lineSeparator())));
        this.problems = List.copyOf(problems);
    }

    public InvalidSettingsException(String message, String... keys) {
        this(List.of(Problem.of(message, keys)));
    }

    public static InvalidSettingsException invalid(String key, Object value, String problem) {
        return new InvalidSettingsException(
                "Invalid value " + value + " for configuration " + key + ": " + problem, key);
    }

    public List<Problem> problems() {
        return problems;
    }
}
