package io.millrace.connect.herder;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.runtime.WorkerConfigTransformer;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.KafkaConfigBackingStore;
import org.apache.kafka.connect.storage.KafkaOffsetBackingStore;
import org.apache.kafka.connect.util.ConnectUtils;
import org.apache.kafka.connect.util.SharedTopicAdmin;
import org.jspecify.annotations.Nullable;

/**
 * Creates the herder of a distributed worker from the public constructors of Kafka Connect.
 *
 * @param hasDefaultTransactions whether sources write in transactions without the user having chosen that
 */
public record HerderAssembly(
        DistributedConfig config, WorkerPlugins plugins, boolean hasDefaultTransactions, LogLevels levels) {
    /**
     * @param url that the worker advertises
     * @param client for requests to other workers
     * @param onResolved gets each stored configuration as it is written and with its references resolved, before a plug-in does
     */
    public Herder create(
            String workerId,
            URI url,
            RestClient client,
            BiConsumer<Map<String, String>, Map<String, String>> onResolved) {
        String clusterId = config.kafkaClusterId();
        String clientIdBase = ConnectUtils.clientIdBase(config);
        SharedTopicAdmin admin = admin(clusterId, clientIdBase);
        ConnectorClientConfigOverridePolicy policy = plugins.newPlugin(
                config.getString(WorkerConfig.CONNECTOR_CLIENT_POLICY_CLASS_CONFIG),
                config,
                ConnectorClientConfigOverridePolicy.class);

        var offsets = new KafkaOffsetBackingStore(admin, () -> clientIdBase, offsetKeyConverter());
        offsets.configure(config);
        var withDefaults = new SessionTimeoutDefault(policy, config.originalsWithPrefix("consumer."));
        var worker = new Worker(workerId, Time.SYSTEM, plugins, config, offsets, withDefaults);
        Converter values = worker.getInternalValueConverter();
        var statuses = new StartFailureStore(values, admin, clientIdBase);
        statuses.configure(config);
        var transformer = new WorkerConfigTransformer(worker, Map.of()) {
            @Override
            public @Nullable Map<String, String> transform(
                    @Nullable String connector, @Nullable Map<String, String> written) {
                Map<String, String> resolved = worker.configTransformer().transform(connector, written);
                if (written != null) {
                    onResolved.accept(written, resolved);
                }
                return resolved;
            }
        };
        var configs = new KafkaConfigBackingStore(values, config, transformer, admin, clientIdBase);
        var stores = new ExtendedHerder.Stores(statuses, configs, admin);
        return new ExtendedHerder(this, worker, stores, url.toString(), client, policy);
    }

    /** The herder closes it. */
    private SharedTopicAdmin admin(String clusterId, String clientIdBase) {
        Map<String, Object> settings = new HashMap<>(config.originals());
        settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, clientIdBase + "shared-admin");
        ConnectUtils.addMetricsContextProperties(settings, config, clusterId);
        return new SharedTopicAdmin(settings);
    }

    private Converter offsetKeyConverter() {
        return plugins.newInternalConverter(
                true, "org.apache.kafka.connect.json.JsonConverter", Map.of("schemas.enable", "false"));
    }
}
