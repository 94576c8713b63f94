package io.millrace.metadata;

import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.remote.RemoteImage;
import io.millrace.metadata.state.ClusterState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The replicated state of the cluster: the result of applying all {@link MetadataCommand}s so far to the empty image. Immutable.
 *
 * @param version number of applied commands
 * @param clusterId {@link Uuid#ZERO_UUID} before the first command
 * @param featureLevel the level of {@link FeatureLevel} that defines how commands are applied
 * @param brokers registered brokers by id, including fenced ones
 * @param members brokers that belong to the cluster, by id; empty for a stand-alone broker
 * @param topics topics by name
 * @param topicNames topic names by topic id
 * @param configs the dynamic configuration that users have set, by resource: topics, brokers, groups and client metrics; the empty
 *     broker name stands for all brokers
 * @param state what brokers store for themselves, in the parts of {@link StateParts}
 * @param nextProducerId the first producer id that is not allocated yet
 * @param users SCRAM credentials by user name and mechanism
 * @param access ACLs, client quotas and delegation tokens
 * @param features versions of Kafka features that were set, such as {@code group.version}; others have their default
 * @param moves automatic moves, outages and maintenance
 * @param deleted topics that can be restored
 * @param remote pointers to the records in the object store
 * @param replicas index of the replicas in {@code topics}
 */
public record ClusterImage(
        long version,
        Uuid clusterId,
        int featureLevel,
        PMap<Integer, BrokerRegistration> brokers,
        PMap<Integer, ClusterMember> members,
        PMap<String, TopicImage> topics,
        PMap<Uuid, String> topicNames,
        PMap<ConfigResource, PMap<String, String>> configs,
        ClusterState state,
        long nextProducerId,
        PMap<String, PMap<ScramMechanism, StoredScramCredential>> users,
        AccessImage access,
        PMap<String, Integer> features,
        MoveImage moves,
        DeletedTopics deleted,
        RemoteImage remote,
        ReplicaIndex replicas) {

    public static final ClusterImage EMPTY = new ClusterImage(
            0,
            Uuid.ZERO_UUID,
            0,
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            ClusterState.EMPTY,
            0,
            HashTreePMap.empty(),
            AccessImage.EMPTY,
            HashTreePMap.empty(),
            MoveImage.EMPTY,
            DeletedTopics.EMPTY,
            RemoteImage.EMPTY,
            ReplicaIndex.EMPTY);

    /** An image without members and users. Builds the indexes from the topics. */
    public static ClusterImage of(
            long version,
            Uuid clusterId,
            int featureLevel,
            Collection<BrokerRegistration> brokers,
            Collection<TopicImage> topics,
            PMap<ConfigResource, PMap<String, String>> configs,
            long nextProducerId) {
        PMap<Integer, BrokerRegistration> brokersById = HashTreePMap.empty();
        for (BrokerRegistration broker : brokers) {
            brokersById = brokersById.plus(broker.id(), broker);
        }
        PMap<String, TopicImage> topicsByName = HashTreePMap.empty();
        PMap<Uuid, String> topicNames = HashTreePMap.empty();
        for (TopicImage topic : topics) {
            topicsByName = topicsByName.plus(topic.name(), topic);
            topicNames = topicNames.plus(topic.id(), topic.name());
        }
        return new ClusterImage(
                version,
                clusterId,
                featureLevel,
                brokersById,
                HashTreePMap.empty(),
                topicsByName,
                topicNames,
                configs,
                ClusterState.EMPTY,
                nextProducerId,
                HashTreePMap.empty(),
                AccessImage.EMPTY,
                HashTreePMap.empty(),
                MoveImage.EMPTY,
                DeletedTopics.EMPTY,
                RemoteImage.EMPTY,
                ReplicaIndex.of(topicsByName));
    }

    public ClusterImage withMembers(Collection<ClusterMember> newMembers) {
        PMap<Integer, ClusterMember> membersById = HashTreePMap.empty();
        for (ClusterMember member : newMembers) {
            membersById = membersById.plus(member.id(), member);
        }
        return new ClusterImage(
                version,
                clusterId,
                featureLevel,
                brokers,
                membersById,
                topics,
                topicNames,
                configs,
                state,
                nextProducerId,
                users,
                access,
                features,
                moves,
                deleted,
                remote,
                replicas);
    }

    public ClusterImage withConfigs(PMap<ConfigResource, PMap<String, String>> newConfigs, ClusterState newState) {
        return new ClusterImage(
                version,
                clusterId,
                featureLevel,
                brokers,
                members,
                topics,
                topicNames,
                newConfigs,
                newState,
                nextProducerId,
                users,
                access,
                features,
                moves,
                deleted,
                remote,
                replicas);
    }

    public ClusterImage withUsers(PMap<String, PMap<ScramMechanism, StoredScramCredential>> newUsers) {
        return with(version, newUsers, access, features, moves, deleted, remote);
    }

    public ClusterImage withAccess(AccessImage newAccess, PMap<String, Integer> newFeatures) {
        return with(version, users, newAccess, newFeatures, moves, deleted, remote);
    }

    public ClusterImage withMoves(MoveImage newMoves) {
        return with(version, users, access, features, newMoves, deleted, remote);
    }

    public ClusterImage withDeleted(DeletedTopics newDeleted) {
        return with(version, users, access, features, moves, newDeleted, remote);
    }

    public ClusterImage withRemote(RemoteImage newRemote) {
        return with(version, users, access, features, moves, deleted, newRemote);
    }

    public ClusterImage withVersion(long newVersion) {
        return with(newVersion, users, access, features, moves, deleted, remote);
    }

    private ClusterImage with(
            long newVersion,
            PMap<String, PMap<ScramMechanism, StoredScramCredential>> newUsers,
            AccessImage newAccess,
            PMap<String, Integer> newFeatures,
            MoveImage newMoves,
            DeletedTopics newDeleted,
            RemoteImage newRemote) {
        return new ClusterImage(
                newVersion,
                clusterId,
                featureLevel,
                brokers,
                members,
                topics,
                topicNames,
                configs,
                state,
                nextProducerId,
                newUsers,
                newAccess,
                newFeatures,
                newMoves,
                newDeleted,
                newRemote,
                replicas);
    }

    public Optional<TopicImage> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    public Optional<TopicImage> topic(Uuid id) {
        return Optional.ofNullable(topicNames.get(id)).flatMap(this::topic);
    }

    /** The topics with a replica on this broker, by name, and then all deleted topics that can be restored. */
    public List<TopicImage> topicsWithLogsOn(int brokerId) {
        return Stream.concat(
                        replicas.topicsOn(brokerId).stream()
                                .sorted()
                                .map(name -> topic(name).orElseThrow()),
                        deleted.kept().values().stream().map(kept -> kept.topic()))
                .toList();
    }

    /** Whether the image neither has a topic nor proves its deletion. */
    public boolean isUnknown(Uuid topicId) {
        Uuid currentId = deleted.currentId(topicId);
        return !topicNames.containsKey(currentId)
                && !deleted.kept().containsKey(currentId)
                && !deleted.discarded().contains(topicId);
    }

    /** Whether a topic exists, or can still be restored or adopted. */
    public boolean existsOrCanReturn(Uuid topicId) {
        return topic(topicId).isPresent() || deleted.kept().containsKey(topicId) || isUnknown(topicId);
    }

    public boolean has(TopicIdPartition partition) {
        return topic(partition.topicId())
                .filter(topic -> partition.partition() < topic.partitions().size())
                .isPresent();
    }

    public boolean isActiveBroker(int brokerId) {
        BrokerRegistration broker = brokers.get(brokerId);
        return broker != null && broker.active();
    }

    /** Chooses one broker for a task of the whole cluster. While the metadata changes, two may take themselves for it. */
    public boolean isLowestActiveBroker(int brokerId) {
        return brokers.values().stream()
                        .filter(BrokerRegistration::active)
                        .mapToInt(BrokerRegistration::id)
                        .min()
                        .orElse(-1)
                == brokerId;
    }

    /** The dynamic configuration of a resource; empty if there is none. */
    public PMap<String, String> configs(ConfigResource resource) {
        return configs.getOrDefault(resource, HashTreePMap.empty());
    }

    /** Whether a broker is registered, and its log directory for a partition is online. */
    public boolean hasOnlineDir(int brokerId, PartitionImage partition) {
        BrokerRegistration broker = brokers.get(brokerId);
        return broker != null && broker.hasOnlineDir(partition.directory(brokerId));
    }
}
