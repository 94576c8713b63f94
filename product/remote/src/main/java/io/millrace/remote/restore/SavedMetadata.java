package io.millrace.remote.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.command.UserGroupCommands;
import io.millrace.metadata.config.DescribedConfig;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.BrokerClusterKeys;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.CopyKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The metadata in a restore point. It has no secret, and nothing from which one could be guessed.
 *
 * @param topicDefaults the values that topics inherit from the brokers
 * @param configs the dynamic configuration of topics, groups and client metrics, and for all brokers
 * @param secretKeys the keys for all brokers whose values are left out
 * @param users the number of SCRAM iterations, by user and type of the mechanism
 * @param groups the groups of users
 * @param state the parts of the cluster state that go into restore points
 */
public record SavedMetadata(
        List<SavedTopic> topics,
        Map<String, String> topicDefaults,
        PMap<ConfigResource, PMap<String, String>> configs,
        List<String> secretKeys,
        PSet<AclBinding> acls,
        PMap<ClientQuotaEntity, PMap<String, Double>> quotas,
        Map<String, Map<Integer, Integer>> users,
        UserGroups groups,
        ClusterState state) {

    public record SavedTopic(String name, Uuid id, int partitions) {}

    public static SavedMetadata of(ClusterImage image, EffectiveConfig config) {
        List<SavedTopic> topics = new TreeMap<>(image.topics())
                .values().stream()
                        .filter(topic -> !InternalTopics.contains(topic))
                        .map(topic -> new SavedTopic(
                                topic.name(), topic.id(), topic.partitions().size()))
                        .toList();
        PMap<ConfigResource, PMap<String, String>> configs = image.configs()
                .minusAll(image.configs().keySet().stream()
                        .filter(resource -> resource.type() == ConfigResource.Type.BROKER)
                        .toList());
        List<DescribedConfig> brokerDefaults = config.describeBrokerDefault(image);
        Map<String, String> forAllBrokers = values(brokerDefaults.stream());
        forAllBrokers.remove(BrokerClusterKeys.NAME); // a restored copy must not pass for the original
        ConfigResource allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
        Map<String, Map<Integer, Integer>> users = new TreeMap<>();
        image.users()
                .forEach((user, credentials) ->
                        credentials.forEach((mechanism, credential) -> users.computeIfAbsent(user, _ -> new TreeMap<>())
                                .put((int) mechanism.type(), credential.iterations())));
        Map<String, String> topicDefaults = values(config.describeTopic(image, "").stream()
                .filter(each ->
                        each.key().hasEffect() && !each.key().brokerKeys().isEmpty()));
        if (config.usesMinInSyncDefault(image)) {
            topicDefaults.remove(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG); // follows from the replicas in the target
        }
        return new SavedMetadata(
                topics,
                topicDefaults,
                forAllBrokers.isEmpty() ? configs : configs.plus(allBrokers, HashTreePMap.from(forAllBrokers)),
                brokerDefaults.stream()
                        .filter(each -> each.key().sensitive())
                        .map(each -> each.key().name())
                        .toList(),
                image.access().acls(),
                image.access().quotas(),
                users,
                UserGroupCommands.in(image),
                image.state().copiedTo(CopyKind.RESTORE_POINT));
    }

    SavedMetadata without(Set<Uuid> topicIds) {
        List<SavedTopic> others =
                topics.stream().filter(topic -> !topicIds.contains(topic.id())).toList();
        return new SavedMetadata(others, topicDefaults, configs, secretKeys, acls, quotas, users, groups, state);
    }

    /** Returns the values that DescribeConfigs shows. */
    private static Map<String, String> values(Stream<DescribedConfig> described) {
        Map<String, String> values = new TreeMap<>();
        described.forEach(each -> Optional.ofNullable(each.value())
                .ifPresent(value -> values.put(each.key().name(), value)));
        return values;
    }
}
