package io.millrace.connect.herder;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.runtime.ConnectorConfig;
import org.apache.kafka.connect.runtime.SourceConnectorConfig;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.runtime.rest.entities.LoggerLevel;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.storage.ConfigBackingStore;
import org.apache.kafka.connect.storage.StatusBackingStore;
import org.apache.kafka.connect.util.SharedTopicAdmin;

/** Refuses the settings of sources that Millrace's defaults would change and those that an included converter cannot follow, and changes the levels of its loggers. */
final class ExtendedHerder extends DistributedHerder {
    private final Optional<TransactionConflicts> conflicts;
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
        levels = assembly.levels();
        workerPlugins = assembly.plugins();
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
