package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.ReplicaIndex;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.remote.RemoteImage;
import io.millrace.metadata.remote.RemoteTopic;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/** Builds the next cluster image and its delta from the changes of one command. Single use, not thread-safe. */
final class ImageBuilder {
    private final ClusterImage before;
    private final Set<String> changedTopics = new HashSet<>();
    /** Only for topics of which nothing but single partitions has changed. */
    private final Map<String, Set<Integer>> changedPartitions = new HashMap<>();

    private final Set<ConfigResource> changedConfigs = new HashSet<>();
    private final List<StateChange<?, ?>> changedState = new ArrayList<>();
    private final Set<Integer> changedBrokers = new HashSet<>();
    private final Map<String, Set<Integer>> changedRemoteLogs = new HashMap<>();
    private Uuid clusterId;
    private int featureLevel;
    private PMap<Integer, BrokerRegistration> brokers;
    private PMap<Integer, ClusterMember> members;
    private PMap<String, TopicImage> topics;
    private PMap<Uuid, String> topicNames;
    private PMap<ConfigResource, PMap<String, String>> configs;
    private ClusterState state;
    private long nextProducerId;
    private PMap<String, PMap<ScramMechanism, StoredScramCredential>> users;
    private AccessImage access;
    private PMap<String, Integer> features;
    private MoveImage moves;
    private DeletedTopics deleted;
    private RemoteImage remote;
    private ReplicaIndex replicas;

    private ImageBuilder(ClusterImage before) {
        this.before = before;
        clusterId = before.clusterId();
        featureLevel = before.featureLevel();
        brokers = before.brokers();
        members = before.members();
        topics = before.topics();
        topicNames = before.topicNames();
        configs = before.configs();
        state = before.state();
        nextProducerId = before.nextProducerId();
        users = before.users();
        access = before.access();
        features = before.features();
        moves = before.moves();
        deleted = before.deleted();
        remote = before.remote();
        replicas = before.replicas();
    }

    static ImageBuilder of(ClusterImage before) {
        return new ImageBuilder(before);
    }

    ImageBuilder cluster(Uuid newClusterId, int newFeatureLevel) {
        clusterId = newClusterId;
        return featureLevel(newFeatureLevel);
    }

    ImageBuilder featureLevel(int level) {
        featureLevel = level;
        return this;
    }

    ImageBuilder broker(BrokerRegistration broker) {
        changedBrokers.add(broker.id());
        brokers = brokers.plus(broker.id(), broker);
        return this;
    }

    ImageBuilder member(ClusterMember member) {
        changedBrokers.add(member.id());
        members = members.plus(member.id(), member);
        return this;
    }

    /** Removes both the registration and the member. */
    ImageBuilder withoutBroker(int brokerId) {
        changedBrokers.add(brokerId);
        members = members.minus(brokerId);
        brokers = brokers.minus(brokerId);
        moves = moves.withMaintenance(moves.maintenance().minus(brokerId))
                .withDisk(brokerId, false)
                .withRequests(moves.requests().minus(brokerId));
        return this;
    }

    ImageBuilder topic(TopicImage topic) {
        changedTopics.add(topic.name());
        changedPartitions.remove(topic.name());
        TopicImage current = topics.get(topic.name());
        replicas = replicas.withTopic(
                topic.name(), current == null ? List.of() : current.partitions(), topic.partitions());
        topics = topics.plus(topic.name(), topic);
        topicNames = topicNames.plus(topic.id(), topic.name());
        return this;
    }

    /** Does nothing if the partition is unchanged. */
    ImageBuilder partition(String topicName, int index, PartitionImage partition) {
        TopicImage topic = topic(topicName);
        PartitionImage current = topic.partitions().get(index);
        if (current.equals(partition)) {
            return this;
        }
        if (changedTopics.add(topicName) || changedPartitions.containsKey(topicName)) {
            changedPartitions
                    .computeIfAbsent(topicName, name -> new HashSet<>())
                    .add(index);
        }
        if (!partition.isReassigning()) {
            moves = moves.withoutMove(topic.id(), index);
        }
        replicas = replicas.withReplicas(topicName, current.replicas(), partition.replicas());
        topics = topics.plus(
                topicName,
                new TopicImage(topicName, topic.id(), topic.partitions().with(index, partition)));
        return this;
    }

    /** An existing topic, with the changes so far. */
    TopicImage topic(String name) {
        TopicImage topic = topics.get(name);
        if (topic == null) {
            throw new IllegalStateException("no topic " + name);
        }
        return topic;
    }

    ImageBuilder withoutTopic(TopicImage topic) {
        changedTopics.add(topic.name());
        changedPartitions.remove(topic.name());
        replicas = replicas.withTopic(topic.name(), topic.partitions(), List.of());
        topics = topics.minus(topic.name());
        topicNames = topicNames.minus(topic.id());
        moves = moves.withoutMoves(topic.id());
        state.ofTopic(topic.name()).entries().forEach(entry -> state(entry.removal()));
        return configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), null);
    }

    /** @param values null or empty to remove the configuration of the resource */
    ImageBuilder configs(ConfigResource resource, @Nullable PMap<String, String> values) {
        if (values != null || configs.containsKey(resource)) {
            changedConfigs.add(resource);
        }
        configs = values == null || values.isEmpty() ? configs.minus(resource) : configs.plus(resource, values);
        return this;
    }

    ImageBuilder state(StateChange<?, ?> change) {
        changedState.add(change);
        state = state.with(change);
        return this;
    }

    /** The state with the changes so far. */
    ClusterState state() {
        return state;
    }

    /** Gives a new topic its entries. They may be those of a topic with another name. */
    ImageBuilder stateOfTopic(String topic, ClusterState entries) {
        entries.entries().forEach(entry -> state(entry.inTopic(topic)));
        return this;
    }

    ImageBuilder access(AccessImage changed) {
        access = changed;
        return this;
    }

    ImageBuilder features(PMap<String, Integer> changed) {
        features = changed;
        return this;
    }

    ImageBuilder moves(UnaryOperator<MoveImage> change) {
        moves = change.apply(moves);
        return this;
    }

    ImageBuilder deleted(DeletedTopics changed) {
        deleted = changed;
        return this;
    }

    /** For changes that leave all pointers as they are. */
    ImageBuilder remote(UnaryOperator<RemoteImage> change) {
        remote = change.apply(remote);
        return this;
    }

    /** @param changed has a new pointer for the partition */
    ImageBuilder remoteLog(TopicImage topic, int index, RemoteTopic changed) {
        changedRemoteLogs.computeIfAbsent(topic.name(), name -> new HashSet<>()).add(index);
        remote = remote.with(topic.id(), changed);
        return this;
    }

    ImageBuilder nextProducerId(long id) {
        nextProducerId = id;
        return this;
    }

    /** @param credentials empty to remove the user */
    ImageBuilder user(String name, PMap<ScramMechanism, StoredScramCredential> credentials) {
        users = credentials.isEmpty() ? users.minus(name) : users.plus(name, credentials);
        return this;
    }

    /** The image with the changes so far. */
    ClusterImage image() {
        return new ClusterImage(
                before.version() + 1,
                clusterId,
                featureLevel,
                brokers,
                members,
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

    Applied done() {
        return done(new CommandResult.Done());
    }

    Applied done(CommandResult result) {
        recordDiscardedTopics();
        followTopicsWithRemoteLogs();
        return new Applied(
                image(),
                result,
                new ImageDelta(
                        changedTopics,
                        changedPartitions,
                        changedConfigs,
                        changedState,
                        changedBrokers,
                        changedRemoteLogs));
    }

    private void recordDiscardedTopics() {
        if (LegacyRule.NO_PROOF_OF_DELETION.appliesAt(featureLevel)) {
            return;
        }
        Stream<Uuid> changed = changedTopics.stream()
                .flatMap(name -> before.topic(name).stream())
                .map(TopicImage::id);
        Map<Uuid, Uuid> earlier = before.deleted().currentIds();
        List<Uuid> gone = Stream.concat(
                        changed, earlier.equals(deleted.currentIds()) ? Stream.empty() : earlier.keySet().stream())
                .filter(id ->
                        !topicNames.containsKey(id) && !deleted.currentIds().containsKey(id))
                .sorted()
                .toList();
        if (!gone.isEmpty()) {
            deleted = deleted.withDiscarded(gone);
        }
    }

    private void followTopicsWithRemoteLogs() {
        Set<String> names = new HashSet<>(changedTopics);
        names.removeAll(changedPartitions.keySet());
        changedConfigs.stream()
                .filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
                .forEach(resource -> names.add(resource.name()));
        changedState.forEach(change -> change.topic().ifPresent(names::add));
        remote = RemoteTopics.follow(before, image(), names);
        for (String name : names) {
            TopicImage topic = topics.get(name);
            if (topic != null && !remote.topics().containsKey(topic.id())) {
                before.remote()
                        .topic(topic.id())
                        .ifPresent(removed ->
                                changedRemoteLogs.put(name, removed.partitions().keySet()));
            }
        }
    }

    /** Returns the previous image if the command has changed nothing. */
    Applied doneIfChanged(CommandResult result) {
        boolean hasChanged = !changedTopics.isEmpty()
                || !changedBrokers.isEmpty()
                || !changedConfigs.isEmpty()
                || !changedState.isEmpty()
                || !moves.equals(before.moves())
                || !changedRemoteLogs.isEmpty()
                || !remote.equals(before.remote())
                || !deleted.equals(before.deleted());
        return hasChanged ? done(result) : new Applied(before, result);
    }
}
