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

/** The connector of a submitted query. It has one task. */
public final class QueryConnector extends SourceConnector {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(45);
    private static final List<String> REQUIRED =
            List.of(SubmittedQuery.QUERY, SubmittedQuery.INTO, SubmittedQuery.GROUP);

    private Map<String, String> settings = Map.of();

    @Override
    public String version() {
        return QueryTask.VERSION;
    }

    @Override
    public ConfigDef config() {
        var keys = new ConfigDef();
        define(keys, SubmittedQuery.QUERY, "One SELECT statement, as for 'millrace sql'.");
        SubmittedQuery.OPTIONS.forEach(
                key -> define(keys, key, "As " + SubmittedQuery.option(key) + " of 'millrace sql'."));
        return keys.define(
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

    private static void define(ConfigDef keys, String key, String description) {
        keys.define(
                key,
                ConfigDef.Type.STRING,
                REQUIRED.contains(key) ? ConfigDef.NO_DEFAULT_VALUE : null,
                ConfigDef.Importance.HIGH,
                description);
    }

    /** Checks the query in a process like the one that will run it: with the worker's permissions and files. */
    @Override
    public Config validate(Map<String, String> config) {
        Config result = super.validate(config);
        if (result.configValues().stream()
                .allMatch(value -> value.errorMessages().isEmpty())) {
            check(config)
                    .ifPresent(problem -> result.configValues().stream()
                            .filter(value -> value.name().equals(SubmittedQuery.QUERY))
                            .forEach(value -> value.addErrorMessage(problem)));
        }
        return result;
    }

    private static Optional<String> check(Map<String, String> config) {
        try (var process = new QueryProcess(config, List.of("--check"))) {
            return process.awaitEnd(CHECK_TIMEOUT)
                    ? process.failure()
                    : Optional.of("The check of the query has not ended within " + CHECK_TIMEOUT.toSeconds()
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
    public boolean alterOffsets(Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
        throw new UnsupportedOperationException("A query keeps its offsets in its group. Use 'millrace group reset'");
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
