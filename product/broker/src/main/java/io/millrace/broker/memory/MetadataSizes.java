package io.millrace.broker.memory;

import static io.millrace.protocol.state.HeapSizes.MAP_ENTRY;
import static io.millrace.protocol.state.HeapSizes.sum;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterClientQuotas;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ClientQuotaChange;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.ReplicaIndex;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.metadata.codec.StateFields;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.StateChange;
import io.millrace.protocol.state.HeapSizes;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * Estimates the heap in bytes that the metadata takes on the broker with the most replicas. Includes what a broker derives
 * from it: open logs, and the indexes of ACLs and quotas. Used by one thread at a time.
 */
final class MetadataSizes {
    private static final int TOPIC = 600;
    private static final int PARTITION = 200;

    /** A replica with records. Any empty one can get them, so all count as such. */
    private static final int REPLICA = 6_700;

    /** Two pointers to the object store with their keys, and the state of uploads on the leader. */
    private static final int REMOTE_PARTITION = 1_200;

    private static final int REMOTE_FOLDER = 300;
    private static final int ACL = 450;
    private static final int QUOTA = 700;
    private static final int CREDENTIAL = 450;
    private static final int TOKEN = 400;

    /** Writing a snapshot copies text several times. That matters only for long values, whose objects take nothing besides it. */
    private static final int SNAPSHOT_COPIES = 4;

    private static final int USUAL_VALUE_LENGTH = 100;

    private final Part topics = new Part();
    private final Part remote = new Part();
    private final Part configs = new Part();
    private final Part state = new Part();
    private final Part users = new Part();
    private final Part acls = new Part();
    private final Part quotas = new Part();
    private final Part tokens = new Part();
    private final Part userGroups = new Part();

    /** The size of one immutable collection of the image, which is measured again only when it has changed. */
    private static final class Part {
        private @Nullable Object measured;
        private long bytes;

        <T> long of(Object collection, Collection<T> items, ToLongFunction<T> size) {
            return of(collection, () -> sum(items, size));
        }

        long of(Object collection, LongSupplier size) {
            if (!collection.equals(measured)) {
                bytes = size.getAsLong();
            }
            measured = collection;
            return bytes;
        }
    }

    long of(ClusterImage image) {
        AccessImage access = image.access();
        return (long) REPLICA * mostReplicas(image.replicas(), List.of())
                + topics.of(
                        image.topics(),
                        image.topics().values(),
                        topic -> ofTopic(topic.name(), topic.partitions().size()))
                + remote.of(
                        image.remote().topics(),
                        image.remote().topics().entrySet(),
                        topic -> ofRemote(image.topic(topic.getKey())
                                .map(live -> live.partitions().size())
                                .orElse(topic.getValue().partitions().size())))
                + (long) REMOTE_FOLDER * image.remote().discarded().size()
                + configs.of(
                        image.configs(),
                        image.configs().entrySet(),
                        entry -> ofConfigs(entry.getKey(), entry.getValue()))
                + state.of(image.state(), () -> ofState(image.state().entries()))
                + users.of(
                        image.users(),
                        image.users().entrySet(),
                        user -> sum(user.getValue().values(), credential -> ofCredential(user.getKey(), credential)))
                + acls.of(access.acls(), access.acls(), MetadataSizes::ofAcl)
                + quotas.of(access.quotas(), access.quotas().keySet(), MetadataSizes::ofQuota)
                + tokens.of(access.tokens(), access.tokens().values(), MetadataSizes::ofToken)
                + userGroups.of(
                        access.groups().byUser(),
                        access.groups().byUser().entrySet(),
                        user -> ofGroups(user.getKey(), user.getValue()))
                + ofGroups("", access.groups().inactive());
    }

    /** The growth by a command; 0 or less if it adds nothing. Internal topics and moved replicas are never refused. */
    static long growth(ClusterImage image, MetadataCommand command) {
        if (command instanceof CreateTopic topic) {
            return InternalTopics.contains(topic.name(), topic.id())
                            || image.topics().containsKey(topic.name())
                    ? 0
                    : ofTopic(topic.name(), 0)
                            + ofConfigs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), topic.configs())
                            + ofState(topic.state().entries())
                            + ofNewPartitions(image, topic.assignment())
                            + (turnsTieringOn(topic.configs())
                                    ? ofRemote(topic.assignment().size())
                                    : 0);
        }
        if (command instanceof MetadataCommand.AdoptTopic adopt) {
            return growth(image, adopt.topic());
        }
        if (command instanceof MetadataCommand.RestoreTopic restore) {
            return image.deleted()
                    .topic(restore.id())
                    .map(kept -> ofRestored(image, kept, restore.name()))
                    .orElse(0L);
        }
        if (command instanceof CreatePartitions partitions) {
            boolean isTiered = image.remote().topics().containsKey(partitions.topicId());
            return ofNewPartitions(image, partitions.assignment())
                    + (isTiered ? ofRemote(partitions.assignment().size()) : 0);
        }
        if (command instanceof ChangeConfigs change) {
            return sum(change.changes(), each -> ofChange(image, each) + ofNewTiering(image, each))
                    + sum(change.state(), each -> ofChange(image.state(), each));
        }
        if (command instanceof ChangeState change) {
            return sum(change.changes(), each -> ofChange(image.state(), each));
        }
        return growthOfAccess(image, command);
    }

    private static long ofRestored(ClusterImage image, DeletedTopics.Kept kept, String name) {
        return ofTopic(name, 0)
                + ofConfigs(new ConfigResource(ConfigResource.Type.TOPIC, name), kept.configs())
                + ofState(kept.state().entries())
                + ofNewPartitions(
                        image,
                        kept.topic().partitions().stream()
                                .map(PartitionImage::replicas)
                                .toList());
    }

    private static long growthOfAccess(ClusterImage image, MetadataCommand command) {
        AccessImage access = image.access();
        if (command instanceof CreateAcls created) {
            return sum(created.acls(), acl -> access.acls().contains(acl) ? 0 : ofAcl(acl));
        }
        if (command instanceof AlterClientQuotas altered) {
            return sum(altered.changes(), change -> ofChange(access, change));
        }
        if (command instanceof MetadataCommand.AlterUserGroups altered) {
            return sum(altered.add().entrySet(), user -> ofGroups(user.getKey(), user.getValue()))
                    + ofGroups("", altered.deactivate());
        }
        if (command instanceof SetDelegationToken set) {
            return access.tokens().containsKey(set.token().id()) ? 0 : ofToken(set.token());
        }
        if (command instanceof SetScramCredential set) {
            var known = image.users().get(set.user());
            StoredScramCredential before = known == null ? null : known.get(set.mechanism());
            return ofCredential(set.user(), set.credential()) - (before == null ? 0 : ofCredential(set.user(), before));
        }
        return 0;
    }

    private static long ofTopic(String name, int partitions) {
        return TOPIC + 2 * HeapSizes.of(name) + (long) PARTITION * partitions;
    }

    private static boolean turnsTieringOn(Map<String, String> configs) {
        return TopicTiering.isTrue(configs, TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
    }

    private static long ofNewTiering(ClusterImage image, ConfigChange change) {
        return image.topic(change.resource().name())
                .filter(topic ->
                        turnsTieringOn(change.set()) && !image.remote().topics().containsKey(topic.id()))
                .map(topic -> ofRemote(topic.partitions().size()))
                .orElse(0L);
    }

    /** Any partition of a tiered topic can get a pointer, and a commit is never refused. So all count. */
    private static long ofRemote(int partitions) {
        return REMOTE_FOLDER + (long) REMOTE_PARTITION * partitions;
    }

    private static long ofNewPartitions(ClusterImage image, List<List<Integer>> assignment) {
        int added = mostReplicas(image.replicas(), assignment) - mostReplicas(image.replicas(), List.of());
        return (long) PARTITION * assignment.size() + (long) REPLICA * added;
    }

    private static int mostReplicas(ReplicaIndex index, List<List<Integer>> added) {
        Map<Integer, Integer> byBroker = new HashMap<>();
        index.loads().forEach((broker, load) -> byBroker.put(broker, load.replicas()));
        added.forEach(replicas -> replicas.forEach(broker -> byBroker.merge(broker, 1, Integer::sum)));
        return byBroker.values().stream().reduce(0, Math::max);
    }

    private static long ofConfigs(ConfigResource resource, Map<String, String> values) {
        long longText = sum(values.values(), value -> Math.max(0, value.length() - USUAL_VALUE_LENGTH));
        return values.isEmpty()
                ? 0
                : 2 * MAP_ENTRY + HeapSizes.of(resource.name()) + HeapSizes.of(values) + SNAPSHOT_COPIES * longText;
    }

    private static long ofChange(ClusterImage image, ConfigChange change) {
        PMap<String, String> before = image.configs(change.resource());
        return ofConfigs(change.resource(), before.minusAll(change.remove()).plusAll(change.set()))
                - ofConfigs(change.resource(), before);
    }

    private static long ofState(List<StateChange<?, ?>> entries) {
        return sum(entries, MetadataSizes::ofEntry);
    }

    private static long ofEntry(StateChange<?, ?> entry) {
        int bytes = StateFields.bytesOf(entry);
        return entry.value().isEmpty()
                ? 0
                : 2 * MAP_ENTRY + bytes + (long) SNAPSHOT_COPIES * Math.max(0, bytes - USUAL_VALUE_LENGTH);
    }

    private static <K, V> long ofChange(ClusterState state, StateChange<K, V> change) {
        return ofEntry(change) - ofEntry(change.part().change(change.key(), state.get(change.part(), change.key())));
    }

    private static long ofChange(AccessImage access, ClientQuotaChange change) {
        return change.set().isEmpty() || access.quotas().containsKey(change.entity()) ? 0 : ofQuota(change.entity());
    }

    private static long ofAcl(AclBinding acl) {
        return ACL
                + HeapSizes.of(acl.pattern().name())
                + HeapSizes.of(acl.entry().principal())
                + HeapSizes.of(acl.entry().host());
    }

    private static long ofGroups(String user, Collection<String> groups) {
        return groups.isEmpty()
                ? 0
                : 2 * MAP_ENTRY + HeapSizes.of(user) + sum(groups, group -> MAP_ENTRY + HeapSizes.of(group));
    }

    private static long ofQuota(ClientQuotaEntity entity) {
        return QUOTA + HeapSizes.of(entity.entries());
    }

    private static long ofCredential(String user, StoredScramCredential credential) {
        return CREDENTIAL + HeapSizes.of(user) + credential.salt().length;
    }

    private static long ofToken(DelegationTokenImage token) {
        return TOKEN
                + HeapSizes.of(token.owner().getName())
                + HeapSizes.of(token.requester().getName())
                + sum(token.renewers(), renewer -> MAP_ENTRY + HeapSizes.of(renewer.getName()));
    }
}
