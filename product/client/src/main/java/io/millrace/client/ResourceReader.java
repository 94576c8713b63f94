package io.millrace.client;

import static io.millrace.client.AdminResponses.await;

import com.google.common.collect.Lists;
import io.millrace.metadata.team.TeamLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;

/** Reads the configurations, ACLs and quotas of a cluster, which can be Apache Kafka. It asks for many resources in pieces. */
public record ResourceReader(Admin admin) {
    public Set<AclBinding> acls() {
        return new LinkedHashSet<>(
                await(admin.describeAcls(AclBindingFilter.ANY).values()));
    }

    public Map<ClientQuotaEntity, Map<String, Double>> quotas() {
        return await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    }

    /** Returns the limits of prefixes. Apache Kafka has none. */
    public Map<ClientQuotaEntity, Map<String, Double>> limits() {
        var prefixes = ClientQuotaFilterComponent.ofEntityType(TeamLimits.ENTITY_TYPE);
        try {
            return await(admin.describeClientQuotas(ClientQuotaFilter.contains(List.of(prefixes)))
                    .entities());
        } catch (UnsupportedVersionException | InvalidRequestException unknownType) {
            return Map.of();
        }
    }

    /** The groups and the subscriptions to client metrics that have a configuration. */
    public Collection<ConfigResource> configuredResources() {
        try {
            return await(admin.listConfigResources(
                            Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS),
                            new ListConfigResourcesOptions())
                    .all());
        } catch (UnsupportedVersionException beforeKafka41) {
            return List.of();
        }
    }

    public Config config(ConfigResource resource) {
        return await(admin.describeConfigs(List.of(resource)).values().get(resource));
    }

    public Config topicConfig(String topic) {
        return config(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    /** The configuration that one broker has in effect. */
    public Config brokerConfig(int broker) {
        return config(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)));
    }

    /** The configuration of each running broker. */
    public Map<ConfigResource, Config> brokerConfigs() {
        return configs(await(admin.describeCluster().nodes()).stream()
                .map(node -> new ConfigResource(ConfigResource.Type.BROKER, node.idString()))
                .toList());
    }

    public Map<ConfigResource, Config> configs(Collection<ConfigResource> resources) {
        Map<ConfigResource, Config> configs = new HashMap<>();
        Pieces.of(resources)
                .forEach(piece ->
                        configs.putAll(await(admin.describeConfigs(piece).all())));
        return configs;
    }

    /** Does not block. Each resource can fail alone. */
    public Map<String, KafkaFuture<Config>> requestConfigs(ConfigResource.Type type, Collection<String> names) {
        return Pieces.send(names, piece -> {
            var answers = admin.describeConfigs(Lists.transform(piece, name -> new ConfigResource(type, name)))
                    .values();
            return name -> Objects.requireNonNull(answers.get(new ConfigResource(type, name)));
        });
    }

    /**
     * Returns the patterns within some prefixes that hide topics from the user.
     *
     * @param counts whether a topic with a name would matter to the caller
     * @see VisibilityProbes
     */
    public List<String> hiddenTopics(Set<String> prefixes, Set<AclBinding> acls, Predicate<String> counts) {
        SortedMap<String, String> probes = VisibilityProbes.of(prefixes, acls, pattern -> Optional.of(pattern.name()));
        probes.keySet().removeIf(name -> !Topic.isValid(name) || !counts.test(name));
        List<String> hidden = new ArrayList<>();
        for (List<String> piece : Pieces.of(probes.keySet())) {
            hidden.addAll(RequestRetries.call(() -> {
                var answers = admin.describeTopics(piece).topicNameValues();
                return piece.stream()
                        .filter(name -> VisibilityProbes.isRefused(answers.get(name)))
                        .map(name -> probes.getOrDefault(name, name))
                        .toList();
            }));
        }
        return hidden;
    }
}
