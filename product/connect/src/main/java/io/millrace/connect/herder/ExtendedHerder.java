package io.millrace.connect.herder;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.runtime.ConnectorConfig;
import org.apache.kafka.connect.runtime.SourceConnectorConfig;
import org.apache.kafka.connect.runtime.TargetState;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.runtime.rest.entities.LoggerLevel;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.storage.ConfigBackingStore;
import org.apache.kafka.connect.storage.StatusBackingStore;
import org.apache.kafka.connect.util.Callback;
import org.apache.kafka.connect.util.SharedTopicAdmin;
import org.jspecify.annotations.Nullable;

/** Refuses the settings of sources that Millrace's defaults would change and those that an included converter cannot follow. It also closes the tasks of a
 * paused connector whose configuration changes, and changes the levels of its loggers. */
final class ExtendedHerder extends DistributedHerder {
    private static final long REFRESH_SECONDS = 30;

    private final Optional<TransactionConflicts> conflicts;
    private final ConfigBackingStore configs;
    private final LogLevels levels;
    private final WorkerPlugins workerPlugins;

    /** @param admin is closed with the herder */
    record Stores(StatusBackingStore statuses, ConfigBackingStore configs, SharedTopicAdmin admin) {}

    ExtendedHerder(
            HerderAssembly assembly,
            Worker worker,
            Stores stores,
            String url,
            RestClient client,
            ConnectorClientConfigOverridePolicy policy) {
        super(
                assembly.config(),
                Time.SYSTEM,
                worker,
                assembly.config().kafkaClusterId(),
                stores.statuses(),
                stores.configs(),
                url,
                client,
                policy,
                List.of(),
                stores.admin());
        conflicts = assembly.hasDefaultTransactions()
                ? Optional.of(new TransactionConflicts(assembly.config().groupId()))
                : Optional.empty();
        configs = stores.configs();
        levels = assembly.levels();
        workerPlugins = assembly.plugins();
    }

    @Override
    public void putConnectorConfig(
            String name, Map<String, String> config, boolean allowReplace, Callback<Created<ConnectorInfo>> callback) {
        if (allowReplace && !config.equals(rawConfig(name))) {
            withoutPausedTasks(name, done -> super.putConnectorConfig(name, config, true, done), callback);
        } else {
            super.putConnectorConfig(name, config, allowReplace, callback);
        }
    }

    @Override
    public void patchConnectorConfig(
            String name, Map<String, String> patch, Callback<Created<ConnectorInfo>> callback) {
        withoutPausedTasks(name, done -> super.patchConnectorConfig(name, patch, done), callback);
    }

    /**
     * A paused connector creates no new configurations for its tasks. After a resume, they would send the backlog to the old destination,
     * until the connector has started. So the connector is stopped before the change, which removes its tasks, and paused again after it.
     */
    private void withoutPausedTasks(
            String name, Consumer<Callback<Created<ConnectorInfo>>> change, Callback<Created<ConnectorInfo>> callback) {
        try {
            configs.refresh(REFRESH_SECONDS, TimeUnit.SECONDS); // another worker may have just paused it
        } catch (TimeoutException e) {
            callback.onCompletion(
                    new ConnectException("Cannot read the present state of the connector. Nothing was changed", e),
                    null);
            return;
        }
        var state = configs.snapshot();
        if (state.targetState(name) != TargetState.PAUSED || state.taskCount(name) == 0) {
            change.accept(callback);
            return;
        }
        stopConnector(name, (notStopped, _) -> {
            if (notStopped == null) {
                change.accept((failure, result) -> callback.onCompletion(pauseAgain(name, failure), result));
            } else {
                callback.onCompletion(notStopped, null);
            }
        });
    }

    /** Returns the failure of the change, or else that of the pause. */
    private @Nullable Throwable pauseAgain(String name, @Nullable Throwable ofChange) {
        try {
            pauseConnector(name);
            return ofChange;
        } catch (ConnectException e) {
            return ofChange != null
                    ? ofChange
                    : new ConnectException(
                            "The configuration is saved, but the connector is stopped instead of paused", e);
        }
    }

    @Override
    public Map<String, LoggerLevel> allLoggerLevels() {
        return levels.all();
    }

    /** Kafka Connect also calls this on each worker for a change with the scope {@code cluster}. */
    @Override
    public List<String> setWorkerLoggerLevel(String logger, String level) {
        return levels.set(logger, level.toUpperCase(Locale.ROOT));
    }

    @Override
    protected Map<String, ConfigValue> validateSourceConnectorConfig(
            SourceConnector connector, ConfigDef keys, Map<String, String> config) {
        Map<String, ConfigValue> result = super.validateSourceConnectorConfig(connector, keys, config);
        String name = Objects.toString(config.get(ConnectorConfig.NAME_CONFIG), "");
        Map<String, String> stored = Objects.requireNonNullElse(rawConfig(name), Map.of());
        ConfigValue support =
                result.computeIfAbsent(SourceConnectorConfig.EXACTLY_ONCE_SUPPORT_CONFIG, ConfigValue::new);
        conflicts.ifPresent(rules -> rules.find(config, stored).forEach(support::addErrorMessage));
        return withConverterRefusals(result, connector, config);
    }

    @Override
    protected Map<String, ConfigValue> validateSinkConnectorConfig(
            SinkConnector connector, ConfigDef keys, Map<String, String> config) {
        return withConverterRefusals(super.validateSinkConnectorConfig(connector, keys, config), connector, config);
    }

    private Map<String, ConfigValue> withConverterRefusals(
            Map<String, ConfigValue> result, Connector connector, Map<String, String> config) {
        for (String key :
                List.of(ConnectorConfig.KEY_CONVERTER_CLASS_CONFIG, ConnectorConfig.VALUE_CONVERTER_CLASS_CONFIG)) {
            workerPlugins
                    .converterRefusal(connector.getClass(), config, key)
                    .ifPresent(result.computeIfAbsent(key, ConfigValue::new)::addErrorMessage);
        }
        return result;
    }
}
