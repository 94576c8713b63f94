package io.millrace.metadata.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.config.DescribedConfig.Synonym;
import io.millrace.metadata.config.keys.BrokerClusterKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerMoveKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.KafkaBrokerKeys;
import io.millrace.metadata.config.keys.MetricsSubscriptionConfigs;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/**
 * Determines which configuration values are in effect on one broker. The value of a topic is the first of: the topic's own, the dynamic
 * one of this broker, the dynamic one of all brokers, the one that the broker was started with, the default. Immutable; dynamic values
 * are read from the image that a method is given.
 */
public record EffectiveConfig(int brokerId, StaticConfig staticConfig) {
    private static final String MIN_IN_SYNC = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

    /** Broker values without dynamic configuration, for startup, when there is no image yet. */
    public static ConfigValues staticValues(StaticConfig staticConfig) {
        return clusterValues(staticConfig, ClusterImage.EMPTY);
    }

    /** Broker values without the dynamic configuration of single brokers. */
    public static ConfigValues clusterValues(StaticConfig staticConfig, ClusterImage image) {
        return new EffectiveConfig(-1, staticConfig).brokerValues(image);
    }

    public ConfigValues brokerValues(ClusterImage image) {
        BrokerConfigLayers layers = layers(image);
        return new ConfigValues(name -> layers.value(ListenerKeys.find(name)
                .orElseGet(() -> BrokerConfigs.catalogue().require(name))));
    }

    /** Empty if the cluster has no name. */
    public String clusterName(ClusterImage image) {
        return brokerValues(image).string(BrokerClusterKeys.NAME);
    }

    public boolean autoCreatesTopics(ClusterImage image) {
        return brokerValues(image).bool(BrokerConfigs.AUTO_CREATE_TOPICS_ENABLE);
    }

    /** The values that would be in effect after a change. */
    ConfigValues brokerValues(ClusterImage image, Map<String, String> changes) {
        BrokerConfigLayers current = layers(image);
        Map<String, String> changed = new HashMap<>(current.broker());
        changed.putAll(changes);
        BrokerConfigLayers layers =
                new BrokerConfigLayers(changed, current.allBrokers(), current.file(), current.defaults());
        return new ConfigValues(name -> layers.value(BrokerConfigs.catalogue().require(name)));
    }

    /** The topic need not exist: without values of its own, the defaults apply. */
    public ConfigValues topicValues(ClusterImage image, String topic) {
        return topicValues(image, image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
    }

    /** @param ownValues the topic's own configuration */
    public ConfigValues topicValues(ClusterImage image, Map<String, String> ownValues) {
        BrokerConfigLayers layers = layers(image);
        return new ConfigValues(name -> value(TopicConfigs.require(name), ownValues, layers));
    }

    /**
     * The values of a topic after a change of the brokers' dynamic configuration.
     *
     * @param broker the id of this broker, or empty for all brokers
     * @param dynamic all dynamic values of that resource
     */
    ConfigValues topicValues(
            ClusterImage image, Map<String, String> ownValues, String broker, Map<String, String> dynamic) {
        BrokerConfigLayers now = layers(image);
        var layers = new BrokerConfigLayers(
                broker.isEmpty() ? now.broker() : dynamic,
                broker.isEmpty() ? dynamic : now.allBrokers(),
                now.file(),
                now.defaults());
        return new ConfigValues(name -> value(TopicConfigs.require(name), ownValues, layers));
    }

    /** Whether topics without a min.insync.replicas of their own have the {@link MinInSyncDefault}. */
    public boolean usesMinInSyncDefault(ClusterImage image) {
        return MinInSyncDefault.isUsedBy(image) && !layers(image).isSet(MIN_IN_SYNC);
    }

    /**
     * The min.insync.replicas of a topic on this broker, or {@link MinInSyncDefault#BY_REPLICAS}. It is never below the value that elections
     * use (decision 0013): the leader would commit records that the next one may lack.
     */
    public int minInSyncOfLeader(ClusterImage image, Map<String, String> ownValues) {
        if (!ownValues.containsKey(MIN_IN_SYNC) && usesMinInSyncDefault(image)) {
            return MinInSyncDefault.BY_REPLICAS;
        }
        int here = topicValues(image, ownValues).intValue(MIN_IN_SYNC);
        int inElections = ElectionSettings.minInSync(image, ownValues);
        return here == 1 ? inElections : Math.max(here, inElections);
    }

    /** The command that tells the cluster about the min.insync.replicas in this broker's file, if elections need to know. */
    public Optional<ChangeState> announceMinInSync(ClusterImage image) {
        boolean isOne = staticConfig.values().containsKey(MIN_IN_SYNC)
                && staticValues(staticConfig).intValue(MIN_IN_SYNC) == 1;
        return MinInSyncDefault.announce(image, brokerId, isOne);
    }

    /** All keys of a topic, sorted by name. The topic need not exist. */
    public List<DescribedConfig> describeTopic(ClusterImage image, String topic) {
        return describeTopics(image).of(topic);
    }

    /** The key {@link TopicConfigs#COPIED_FROM}, which the other descriptions of a topic leave out. Empty if it is not set. */
    public Optional<DescribedConfig> describeOrigin(ClusterImage image, String topic) {
        Map<String, String> ownValues = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        return TopicConfigs.find(TopicConfigs.COPIED_FROM)
                .filter(key -> ownValues.containsKey(key.name()))
                .map(key -> describe(key, ownValues, layers(image), ConfigSource.TOPIC_CONFIG));
    }

    /** Descriptions of several topics, which share memory. */
    public SharedConfigDescriptions describeTopics(ClusterImage image) {
        return descriptions(image, EffectiveConfig::topicKeys, ConfigResource.Type.TOPIC, ConfigSource.TOPIC_CONFIG);
    }

    /** The defaults that depend on the resource. */
    private static Map<String, String> defaults(ClusterImage image, ConfigResource resource) {
        if (resource.type() != ConfigResource.Type.TOPIC || !MinInSyncDefault.isUsedBy(image)) {
            return Map.of();
        }
        int minInSync =
                image.topic(resource.name()).map(MinInSyncDefault::forTopic).orElse(1);
        return Map.of(MIN_IN_SYNC, Integer.toString(minInSync));
    }

    /** Descriptions of several groups: all keys, sorted by name. The groups need not exist. */
    public SharedConfigDescriptions describeGroups(ClusterImage image) {
        return descriptions(
                image,
                ownValues -> GroupConfigs.catalogue().keys().stream(),
                ConfigResource.Type.GROUP,
                ConfigSource.GROUP_CONFIG);
    }

    /** Descriptions of several client metrics subscriptions: all keys, sorted by name. The subscriptions need not exist. */
    public SharedConfigDescriptions describeClientMetrics(ClusterImage image) {
        return descriptions(
                image,
                ownValues -> MetricsSubscriptionConfigs.catalogue().keys().stream(),
                ConfigResource.Type.CLIENT_METRICS,
                ConfigSource.CLIENT_METRICS_CONFIG);
    }

    /** All current keys, and the unlisted keys that are set for the topic. */
    private static Stream<ConfigKey> topicKeys(Map<String, String> ownValues) {
        Stream<ConfigKey> unlisted = ownValues.keySet().stream()
                .filter(name -> TopicConfigs.catalogue().find(name).isEmpty())
                .filter(name -> !name.equals(TopicConfigs.COPIED_FROM))
                .sorted()
                .flatMap(name -> TopicConfigs.find(name).stream());
        return Stream.concat(TopicConfigs.catalogue().keys().stream(), unlisted);
    }

    private SharedConfigDescriptions descriptions(
            ClusterImage image,
            Function<Map<String, String>, Stream<ConfigKey>> keys,
            ConfigResource.Type type,
            ConfigSource source) {
        BrokerConfigLayers layers = layers(image);
        return new SharedConfigDescriptions(
                keys,
                name -> {
                    ConfigResource resource = new ConfigResource(type, name);
                    return new SharedConfigDescriptions.Values(image.configs(resource), defaults(image, resource));
                },
                (key, values) -> describe(key, values.own(), layers.withDefaults(values.defaults()), source));
    }

    /** All keys of this broker, sorted by name, the values of listeners, and the dynamic values of Kafka keys without effect. */
    public List<DescribedConfig> describeBroker(ClusterImage image) {
        BrokerConfigLayers layers = layers(image).withDefaults(usableReplicationFactor(image));
        Stream<ConfigKey> otherKeys = Stream.of(
                        layers.broker().keySet().stream(),
                        layers.allBrokers().keySet().stream(),
                        layers.file().keySet().stream()
                                .filter(name -> ListenerKeys.find(name).isPresent()))
                .flatMap(Function.identity())
                .distinct()
                .sorted()
                .flatMap(name -> ListenerKeys.find(name).or(() -> KafkaBrokerKeys.find(name)).stream());
        return Stream.concat(BrokerConfigs.catalogue().keys().stream(), otherKeys)
                .map(key -> DescribedConfig.of(key, layers.value(key), layers.synonyms(key)))
                .toList();
    }

    /** The default that a new topic gets now. Tools read it, and name it in their CreateTopics requests. */
    private static Map<String, String> usableReplicationFactor(ClusterImage image) {
        String key = BrokerConfigs.DEFAULT_REPLICATION_FACTOR;
        int brokers = CordonedLogDirs.uncordonedBrokers(image).size();
        return Map.of(
                key,
                Integer.toString(
                        Math.clamp(brokers, 1, staticValues(StaticConfig.EMPTY).intValue(key))));
    }

    /** The dynamic defaults of all brokers, sorted by name. Keys without one are left out. */
    public List<DescribedConfig> describeBrokerDefault(ClusterImage image) {
        BrokerConfigLayers layers =
                new BrokerConfigLayers(Map.of(), layers(image).allBrokers(), Map.of(), Map.of());
        return layers.allBrokers().keySet().stream()
                .sorted()
                .flatMap(name -> brokerKey(name).stream())
                .map(key -> DescribedConfig.of(key, layers.value(key), layers.dynamicSynonyms(key)))
                .toList();
    }

    /** Finds a broker key of Millrace, or one of Kafka that is accepted without effect. */
    public static Optional<ConfigKey> brokerKey(String name) {
        return BrokerConfigs.catalogue()
                .find(name)
                .or(() -> ListenerKeys.find(name))
                .or(() -> KafkaBrokerKeys.find(name));
    }

    private BrokerConfigLayers layers(ClusterImage image) {
        return new BrokerConfigLayers(
                image.configs(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId))),
                image.configs(new ConfigResource(ConfigResource.Type.BROKER, "")),
                staticConfig.values(),
                image.moves().onByDefault() ? Map.of() : BrokerMoveKeys.DEFAULTS_OF_OLDER_CLUSTERS);
    }

    private static @Nullable Object value(ConfigKey key, Map<String, String> ownValues, BrokerConfigLayers layers) {
        @Nullable String text = ownValues.get(key.name());
        if (text != null) {
            return key.parseType(text); // an earlier version may have stored it
        }
        for (ConfigKey.Synonym synonym : key.brokerKeys()) {
            @Nullable Object value = layers.value(BrokerConfigs.catalogue().require(synonym.name()));
            if (value instanceof List<?> choices && key.type() == ConfigDef.Type.STRING) {
                return choices.getFirst(); // the first of the broker's assignors is the default
            } else if (value != null) {
                return synonym.factor() == 1 ? value : convert((Number) value, synonym.factor());
            }
        }
        return key.defaultValue() == null ? null : key.parse(key.defaultValue());
    }

    /** Leaves negative values as they are: they mean no limit in every unit. */
    private static Long convert(Number value, long factor) {
        return value.longValue() < 0 ? value.longValue() : value.longValue() * factor;
    }

    /** @param source of the resource's own values */
    private static DescribedConfig describe(
            ConfigKey key, Map<String, String> ownValues, BrokerConfigLayers layers, ConfigSource source) {
        @Nullable Object value = value(key, ownValues, layers);
        List<Synonym> synonyms = new ArrayList<>();
        if (ownValues.containsKey(key.name()) && value != null) {
            synonyms.add(new Synonym(key.name(), key.format(value), source));
        }
        if (!key.brokerKeys().isEmpty()) {
            synonyms.addAll(layers.synonyms(BrokerConfigs.catalogue()
                    .require(key.brokerKeys().getFirst().name())));
        } else if (key.scope() == ConfigKey.Scope.GROUP && key.defaultValue() != null) {
            // Kafka lists the default of a group key, but not that of a topic key.
            synonyms.add(new Synonym(key.name(), key.defaultValue(), ConfigSource.DEFAULT_CONFIG));
        }
        return DescribedConfig.of(key, value, synonyms);
    }
}
