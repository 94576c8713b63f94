package io.millrace.metadata.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.RackSettings;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.MetricsSubscriptionConfigs;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.team.TeamLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * Turns AlterConfigs requests into changes for the metadata log, and rejects unknown keys and invalid values. Pure. Errors are
 * ApiExceptions with the error codes of Apache Kafka.
 */
public record ConfigChangePlanner(EffectiveConfig effective) {

    /**
     * One operation of an IncrementalAlterConfigs request (KIP-339).
     *
     * @param value null only for DELETE
     */
    public record Op(String name, OpType type, @Nullable String value) {}

    /**
     * Plans an IncrementalAlterConfigs request for one resource.
     *
     * @throws InvalidRequestException for a duplicate key, a missing value, a resource without configuration, or an invalid value of a
     *     broker key
     * @throws InvalidConfigurationException for an unknown key, an invalid value, or APPEND or SUBTRACT on a key that is not a list
     * @throws InvalidTopicException for an invalid topic name
     * @throws UnknownTopicOrPartitionException for an unknown topic
     */
    public ConfigChange incremental(ClusterImage image, ConfigResource resource, List<Op> ops) {
        requireDistinct(ops);
        DynamicConfigRules rules = rules(image, resource);
        Map<String, String> before = image.configs(resource);
        Map<String, String> set = new TreeMap<>();
        List<String> remove = new ArrayList<>();
        for (Op op : ops) {
            if (op.type() != OpType.DELETE) {
                set.put(op.name(), newValue(op, rules, before));
            } else {
                remove.add(op.name());
            }
        }
        rules.check(set, remove, after(before, set, remove));
        return new ConfigChange(resource, set, remove);
    }

    /** Plans an AlterConfigs request, which replaces all values of a resource. Throws as {@link #incremental} does. */
    public ConfigChange replaceAll(ClusterImage image, ConfigResource resource, Map<String, @Nullable String> values) {
        DynamicConfigRules rules = rules(image, resource);
        Map<String, String> set = new TreeMap<>();
        values.forEach((name, value) -> set.put(name, requireValue(name, value)));
        List<String> remove = image.configs(resource).keySet().stream()
                .filter(name -> !set.containsKey(name) && !name.equals(TopicConfigs.COPIED_FROM))
                .sorted()
                .toList();
        rules.check(set, remove, set);
        return new ConfigChange(resource, set, remove);
    }

    /**
     * Checks the configuration in a CreateTopics request.
     *
     * @throws InvalidConfigurationException for an unknown key, or a missing or invalid value
     * @throws PolicyViolationException for a value outside the range of the topic's prefix
     */
    public Map<String, String> newTopic(ClusterImage image, String topic, Map<String, @Nullable String> values) {
        Map<String, String> topicValues = new TreeMap<>();
        values.forEach((name, value) -> {
            if (value == null) {
                throw new InvalidConfigurationException("Null value not supported for topic config: " + name);
            }
            topicValues.put(name, value);
        });
        checkTopic(image, topic, Map.of(), topicValues);
        new TeamRanges(effective).refusalOfNew(image, topic, topicValues).ifPresent(ConfigChangePlanner::refuse);
        return topicValues;
    }

    private DynamicConfigRules rules(ClusterImage image, ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> topicRules(image, resource.name());
            case BROKER -> brokerRules(image, resource.name());
            case GROUP -> groupRules(image, resource.name());
            case CLIENT_METRICS -> clientMetricsRules(image, resource);
            default ->
                throw new InvalidRequestException(
                        "The configuration of " + resource.type() + " resources cannot be changed");
        };
    }

    private DynamicConfigRules topicRules(ClusterImage image, String topic) {
        if (topic.isEmpty()) {
            throw new InvalidRequestException(
                    "Default topic resources are not allowed. To change the default of all topics, change the broker configuration");
        }
        Topic.validate(topic);
        if (image.topic(topic).isEmpty()) {
            throw new UnknownTopicOrPartitionException("The topic '" + topic + "' does not exist.");
        }
        ConfigValues values = effective.topicValues(image, topic);
        Map<String, String> before = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        return new DynamicConfigRules(TopicConfigs::require, values, (set, remove, after) -> {
            checkTopic(image, topic, before, after);
            new TeamRanges(effective).refusalOfChange(image, topic, after).ifPresent(ConfigChangePlanner::refuse);
        });
    }

    private static void refuse(String violation) {
        throw new PolicyViolationException(violation);
    }

    private DynamicConfigRules groupRules(ClusterImage image, String group) {
        if (group.isEmpty()) {
            throw new InvalidRequestException(
                    "The group name is empty. To change the default of all groups, change the broker configuration");
        }
        ConfigValues values = effective.brokerValues(image);
        return new DynamicConfigRules(GroupConfigs.catalogue()::require, values, (set, remove, after) -> {
            GroupConfigs.check(after, values);
            if (!set.isEmpty()) {
                TeamLimits.forName(image, group)
                        .forEach(team -> team.settingsRefusal(TeamLimits.GROUPS, after, 0)
                                .ifPresent(ConfigChangePlanner::refuse));
            }
        });
    }

    private static DynamicConfigRules clientMetricsRules(ClusterImage image, ConfigResource subscription) {
        if (subscription.name().isEmpty()) {
            throw new InvalidRequestException("Subscription name can't be empty");
        }
        return new DynamicConfigRules(
                // as in Kafka, the lists of a subscription are set as a whole: this type is no list
                name -> MetricsSubscriptionConfigs.catalogue().require(MetricsSubscriptionConfigs.INTERVAL_MS),
                MetricsSubscriptionConfigs.values(image.configs(subscription)),
                (set, remove, after) -> MetricsSubscriptionConfigs.check(after));
    }

    private DynamicConfigRules brokerRules(ClusterImage image, String broker) {
        if (!broker.isEmpty() && !broker.equals(Integer.toString(effective.brokerId()))) {
            throw new InvalidRequestException(
                    (broker.matches("\\d+") ? "" : "Node id must be an integer, but it is: " + broker + ". ")
                            + "Broker " + effective.brokerId() + " cannot change the configuration of broker " + broker
                            + ": send the request to that broker, or use an empty name for all brokers");
        }
        ConfigValues values = effective.brokerValues(image);
        return new DynamicConfigRules(DynamicBrokerConfigRules::require, values, (set, remove, after) -> {
            DynamicBrokerConfigRules.check(broker, values, set, remove);
            DynamicBrokerConfigRules.checkConflicts(effective.brokerValues(image, set));
            new TeamRanges(effective).refusalOfDefaults(image, broker, after).ifPresent(ConfigChangePlanner::refuse);
        });
    }

    private void checkTopic(
            ClusterImage image, String topic, Map<String, String> before, Map<String, String> topicValues) {
        topicValues.forEach((name, text) -> TopicConfigs.require(name).parse(text));
        if (topic.equals(InternalTopics.SCHEMAS)
                && InternalTopics.schemas(image).isPresent()) {
            SchemasTopicRules.check(topicValues);
        }
        ConfigValues values = effective.topicValues(image, topicValues);
        long minLag = values.longValue(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG);
        long maxLag = values.longValue(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG);
        if (minLag > maxLag) {
            throw new InvalidConfigurationException(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG + "=" + minLag
                    + " must be at most " + TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG + "=" + maxLag);
        }
        for (String key : List.of(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, TopicConfigs.RESTORE_POINT_ENABLE)) {
            // Tools that copy a topic send its defaults too, and restore.point.enable=true is one.
            boolean isIdleDefault = key.equals(TopicConfigs.RESTORE_POINT_ENABLE)
                    && (!topicValues.containsKey(key)
                            || BrokerRemoteKeys.url(effective.brokerValues(image))
                                    .isEmpty());
            if (values.bool(key) && !isIdleDefault && !TopicTiering.isTrue(before, key)) {
                requireStore(image, topic, key + "=true");
            }
        }
        checkRacks(image, topic, before, topicValues);
        TieredTopicRules.check(before, values);
    }

    /** A rack that has lost its brokers does not keep other keys from being changed. */
    private void checkRacks(ClusterImage image, String topic, Map<String, String> before, Map<String, String> after) {
        if (RackSettings.usesBucket(after) && !RackSettings.usesBucket(before)) {
            requireStore(image, topic, TopicConfigs.REPLICATION_TRANSPORT + '=' + TopicConfigs.BUCKET);
        }
        Optional<String> rack = RackSettings.leaderRack(after);
        if (rack.isPresent() && !rack.equals(RackSettings.leaderRack(before))) {
            Set<String> racks = image.brokers().keySet().stream()
                    .flatMap(id -> RackSettings.rackOf(image, id).stream())
                    .collect(Collectors.toCollection(TreeSet::new));
            if (!racks.contains(rack.get())) {
                throw new InvalidConfigurationException(TopicConfigs.PREFERRED_LEADER_RACK + " is " + rack.get()
                        + ", but no broker has that broker.rack. The racks are " + racks);
            }
        }
    }

    private void requireStore(ClusterImage image, String topic, String setting) {
        if (Topic.isInternal(topic)) {
            throw new InvalidConfigurationException("The internal topic " + topic + " cannot have " + setting
                    + ". Restore points have the offsets of groups without it");
        }
        String url = BrokerRemoteKeys.url(effective.brokerValues(image))
                .orElseThrow(
                        () -> new InvalidConfigurationException((setting.startsWith(TopicConfigs.REPLICATION_TRANSPORT)
                                        ? "Broker " + effective.brokerId() + " has no object store"
                                        : "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage")
                                + ". For " + setting + ", start all brokers with "
                                + BrokerRemoteKeys.URL));
        AgreedStore.obstacle(image, effective.brokerId(), url).ifPresent(obstacle -> {
            throw new InvalidConfigurationException(obstacle);
        });
    }

    private static String newValue(Op op, DynamicConfigRules rules, Map<String, String> before) {
        String value = requireValue(op.name(), op.value());
        return switch (op.type()) {
            case APPEND, SUBTRACT -> newList(op, value, rules, before);
            default -> value;
        };
    }

    private static String newList(Op op, String value, DynamicConfigRules rules, Map<String, String> before) {
        ConfigKey key = rules.key(op.name());
        if (key.type() != ConfigDef.Type.LIST) {
            throw new InvalidConfigurationException(
                    "Can't " + op.type() + " to key " + op.name() + " because its type is not LIST.");
        }
        @Nullable String current = before.get(op.name());
        Set<String> items =
                new LinkedHashSet<>(current == null ? rules.defaultList(op.name()) : strings(key.parse(current)));
        List<String> operand = strings(key.parse(value));
        if (op.type() == OpType.APPEND) {
            items.addAll(operand);
        } else {
            operand.forEach(items::remove);
        }
        return String.join(",", items);
    }

    private static List<String> strings(Object list) {
        return ((Collection<?>) list).stream().map(String::valueOf).toList();
    }

    private static String requireValue(String name, @Nullable String value) {
        if (value == null) {
            throw new InvalidRequestException("Null value not supported for : " + name);
        }
        return value;
    }

    private static void requireDistinct(List<Op> ops) {
        Set<String> names = new HashSet<>();
        for (Op op : ops) {
            if (!names.add(op.name())) {
                throw new InvalidRequestException("Error due to duplicate config keys: " + op.name());
            }
        }
    }

    private static Map<String, String> after(Map<String, String> before, Map<String, String> set, List<String> remove) {
        Map<String, String> after = new HashMap<>(before);
        after.putAll(set);
        remove.forEach(after::remove);
        return after;
    }
}
