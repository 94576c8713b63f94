package io.millrace.connect.herder;

import io.millrace.connect.converter.ConfluentName;
import io.millrace.connect.converter.RegistryConverter;
import io.millrace.connect.query.ProcessConnector;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.runtime.ConnectorConfig;
import org.apache.kafka.connect.runtime.isolation.PluginUtils;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.isolation.VersionedPluginLoadingException;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.storage.Converter;
import org.apache.maven.artifact.versioning.InvalidVersionSpecificationException;
import org.apache.maven.artifact.versioning.VersionRange;
import org.jspecify.annotations.Nullable;

/**
 * Loads the plug-ins of a worker, and wraps each sink task in {@link DroppedRecordCommits}.
 *
 * <p>Connect asks a connector's class loader for its converters. The search for plug-ins has already bound Confluent's names in that loader
 * to the included classes, so these names are looked up among all plug-ins instead, where an installed class wins.
 */
public final class WorkerPlugins extends Plugins {
    private final Map<String, String> workerConfig;

    public WorkerPlugins(Map<String, String> config) {
        super(config);
        workerConfig = Map.copyOf(config);
    }

    @Override
    public Task newTask(Class<? extends Task> type) {
        Task task = super.newTask(type);
        return task instanceof SinkTask sink ? new DroppedRecordCommits(sink) : task;
    }

    /** Connect validates the settings of a converter with the result. */
    @Override
    public Object newPlugin(String name, @Nullable VersionRange range, ClassLoader connectorLoader)
            throws ClassNotFoundException {
        Object plugin = super.newPlugin(name, range, connectorLoader);
        return plugin instanceof ConfluentName ? newPlugin(name, range) : plugin;
    }

    /** A stored connector has not passed today's validation. Its task must not start, because errors.tolerance=all would skip each record. */
    @Override
    public @Nullable Converter newConverter(AbstractConfig config, String key, String versionKey) {
        if (config instanceof ConnectorConfig) {
            Optional<String> refusal = converterRefusal(
                    connectorClass(config.getString(ConnectorConfig.CONNECTOR_CLASS_CONFIG)),
                    config.originalsStrings(),
                    key);
            if (refusal.isPresent()) {
                throw new ConfigException(refusal.get());
            }
        }
        Class<?> type = config.getClass(key);
        return type != null && ConfluentName.class.isAssignableFrom(type) && config.getString(versionKey) == null
                ? newConverter(config, key, ClassLoaderUsage.PLUGINS)
                : super.newConverter(config, key, versionKey);
    }

    /**
     * Returns the reason why a connector cannot use the included converter that it or the worker names.
     *
     * @param key key.converter or value.converter
     */
    Optional<String> converterRefusal(Class<? extends Connector> connector, Map<String, String> config, String key) {
        Map<String, String> owner = config.get(key) == null ? workerConfig : config;
        String name = owner.get(key);
        if (name == null || ProcessConnector.class.isAssignableFrom(connector)) {
            return Optional.empty();
        }
        try {
            VersionRange range = PluginUtils.connectorVersionRequirement(owner.get(key + ".plugin.version"));
            if (!RegistryConverter.class.isAssignableFrom(pluginClass(name.strip(), range))) {
                return Optional.empty();
            }
            return ((RegistryConverter) newPlugin(name.strip(), range))
                    .refusal(
                            Utils.entriesWithPrefix(owner, key + '.'),
                            key.equals(ConnectorConfig.KEY_CONVERTER_CLASS_CONFIG),
                            SourceConnector.class.isAssignableFrom(connector));
        } catch (ClassNotFoundException | VersionedPluginLoadingException | InvalidVersionSpecificationException e) {
            return Optional.empty(); // Connect reports these itself, and lists the converters that it has
        }
    }
}
