package io.millrace.connect.query;

import io.millrace.api.connector.SubmittedQuery;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/** A connector whose one task runs a command of Millrace in a child process. */
public abstract class ProcessConnector extends SourceConnector {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(45);

    private final String mainKey;
    private Map<String, String> settings = Map.of();

    /** @param mainKey the setting at which a failed check is reported */
    ProcessConnector(String mainKey) {
        this.mainKey = mainKey;
    }

    abstract ConfigDef keys();

    @Override
    public String version() {
        return QueryTask.VERSION;
    }

    @Override
    public ConfigDef config() {
        return keys().define(
                        SubmittedQuery.TIME_ZONE,
                        ConfigDef.Type.STRING,
                        "UTC",
                        (key, zone) -> {
                            if (!ZoneId.getAvailableZoneIds().contains(String.valueOf(zone))) {
                                throw new ConfigException(key, zone, "Use a name such as UTC or Europe/Berlin");
                            }
                        },
                        ConfigDef.Importance.LOW,
                        "The time zone of functions such as date_trunc.");
    }

    @Override
    public Config validate(Map<String, String> config) {
        Config result = super.validate(config);
        if (result.configValues().stream()
                .allMatch(value -> value.errorMessages().isEmpty())) {
            problem(config)
                    .ifPresent(problem -> result.configValues().stream()
                            .filter(value -> value.name().equals(mainKey))
                            .forEach(value -> value.addErrorMessage(problem)));
        }
        return result;
    }

    /** Checks the command in a process like the one that will run it: with the worker's permissions and files. */
    Optional<String> problem(Map<String, String> config) {
        try (var process = new QueryProcess(config, List.of("--check"))) {
            return process.awaitEnd(CHECK_TIMEOUT)
                    ? process.failure()
                    : Optional.of("The check of the " + mainKey + " has not ended within " + CHECK_TIMEOUT.toSeconds()
                            + " s. Try again.");
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> config) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    @Override
    public void start(Map<String, String> config) {
        settings = config;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return QueryTask.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int tasksMax) {
        return List.of(settings);
    }

    @Override
    public void stop() {
        // the task has the process
    }
}
