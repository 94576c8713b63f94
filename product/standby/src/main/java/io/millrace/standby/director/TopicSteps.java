package io.millrace.standby.director;

import com.google.common.base.Suppliers;
import io.millrace.client.AdminResponses;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.TopicImage;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.SnapshotReader;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.records.ClusterRegistry;
import io.millrace.migration.schemas.SchemaMirror;
import io.millrace.standby.machine.BrokerDefaults;
import io.millrace.standby.machine.Step;
import io.millrace.system.Amounts;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and copies topics, policies and schemas. Used by the director's thread. */
final class TopicSteps {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSteps.class);

    private final Clusters clusters;
    private final CopyChanges changes;

    /** The result of each topic's last copy. It spares a request only while the topic still has exactly that state. */
    private final Map<String, Copied> copied = new HashMap<>();

    /** Stands in for the parts that a cluster does not show now, which must not pass for removed ones. */
    private final Map<Step.Side, ClusterPolicies> lastPolicies = new EnumMap<>(Step.Side.class);

    private final Supplier<SchemaMirror> schemas;

    private record Copied(
            TopicDefinition wanted, Optional<Uuid> id, Map<String, String> configs, Map<String, String> defaults) {
        static Copied of(TopicDefinition wanted, ClusterImage image) {
            return new Copied(
                    wanted,
                    image.topic(wanted.name()).map(TopicImage::id),
                    image.configs(new ConfigResource(ConfigResource.Type.TOPIC, wanted.name())),
                    image.configs(ElectionSettings.ALL_BROKERS));
        }
    }

    TopicSteps(Clusters clusters, CopyChanges changes) {
        this.clusters = clusters;
        this.changes = changes;
        this.schemas = Suppliers.memoize(() -> new SchemaMirror(
                new ClusterRegistry(clusters.other()), new ClusterRegistry(clusters.own()), clusters.warnings::add));
    }

    List<TopicDefinition> read(List<String> names) {
        copied.keySet().retainAll(Set.copyOf(names));
        var reader = new SnapshotReader(clusters.other(), clusters.warnings);
        try {
            return reader.topics(names);
        } catch (UnknownTopicOrPartitionException deletedMeanwhile) {
            Set<String> present =
                    AdminResponses.await(clusters.other().admin().listTopics().names());
            return reader.topics(names.stream().filter(present::contains).toList());
        }
    }

    BrokerDefaults defaults(Step.Side side) {
        return BrokerDefaults.of(
                new ResourceReader(clusters.of(side).admin()).brokerConfigs().values());
    }

    /** Returns a reason for each topic that this cluster refuses. */
    Map<String, String> copy(List<TopicDefinition> topics) {
        ClusterImage before = clusters.metadata.image();
        List<TopicDefinition> changed = topics.stream()
                .filter(topic -> !Copied.of(topic, before).equals(copied.get(topic.name())))
                .toList();
        Map<String, String> refused = new HashMap<>();
        if (!changed.isEmpty()) {
            copyEach(changed, refused);
            ClusterImage after = clusters.latest();
            changed.stream()
                    .filter(topic -> !refused.containsKey(topic.name()))
                    .forEach(topic -> copied.put(topic.name(), Copied.of(topic, after)));
        }
        return refused;
    }

    /** Divides the topics after a failure, so that only its cause is stopped. */
    private void copyEach(List<TopicDefinition> topics, Map<String, String> refused) {
        try {
            clusters.newCopy()
                    .copyTopics(new ClusterSnapshot(topics, List.of(), List.of(), ClusterPolicies.NONE), _ -> {});
        } catch (RetriableException | InterruptException e) {
            throw e;
        } catch (KafkaException | MigrationException e) {
            if (topics.size() == 1) {
                refused.put(topics.getFirst().name(), String.valueOf(e.getMessage()));
            } else {
                copyEach(topics.subList(0, topics.size() / 2), refused);
                copyEach(topics.subList(topics.size() / 2, topics.size()), refused);
            }
        }
    }

    void delete(List<TopicImage> topics) {
        for (TopicImage topic : topics) {
            LOG.info(
                    "Deleting the topic {}, because the primary has not had it for {}",
                    topic.name(),
                    Amounts.duration(clusters.link.keepMs()));
            AdminResponses.await(clusters.own()
                    .admin()
                    .deleteTopics(TopicCollection.ofTopicIds(List.of(topic.id())))
                    .all());
        }
        var _ = clusters.latest(); // another broker may have executed the requests
    }

    /** A partition whose leader does not answer keeps its records until the next attempt. */
    void purge(Map<TopicPartition, Long> starts) {
        starts.forEach((partition, start) -> {
            var _ = RequestRetries.call(() -> changes.deleteRecords(partition, start));
        });
    }

    ClusterPolicies policies(Step.Side side) {
        ClusterPolicies read = new PolicyReader(
                        clusters.of(side).admin(),
                        side == Step.Side.OWN ? "standby" : "primary",
                        true,
                        clusters.warnings)
                .read(lastPolicies.getOrDefault(side, ClusterPolicies.NONE));
        lastPolicies.put(side, read);
        return new ClusterPolicies(read.acls(), read.quotas(), Map.of(), read.configs(), read.userGroups());
    }

    Map<ConfigResource, Map<String, String>> queues(Set<String> topics) {
        return new SnapshotReader(clusters.other(), clusters.warnings).queueConfigs(topics);
    }

    void copyPolicies(ClusterPolicies wanted, ClusterPolicies replaced) {
        if (!wanted.equals(replaced)) {
            ClusterCopy copy = clusters.newCopy();
            copy.assumeCopied(replaced);
            copy.copyGroupsAndPolicies(new ClusterSnapshot(List.of(), List.of(), List.of(), wanted));
        }
    }

    Step.SchemaState schemaState() {
        return new Step.SchemaState(schemas.get().hasChanges(), schemas.get().refusedVersions());
    }

    /** Returns whether there was a change to copy. */
    boolean copySchemas(boolean replaces) {
        return schemas.get().copyChanges(replaces);
    }
}
