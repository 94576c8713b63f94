package io.millrace.broker.api;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Recovery;
import io.millrace.metadata.TopicImage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** The cluster as clients of one listener see it: brokers have the addresses that they advertise for this listener. */
public record ListenerView(ClusterImage image, String listener, OfflineReplicas offlineReplicas) {
    private static final int NONE = -1;

    /** Address of a broker. Empty if the broker is fenced or does not have this listener. */
    public Optional<Endpoint> endpoint(int brokerId) {
        return Optional.ofNullable(image.brokers().get(brokerId))
                .filter(broker -> !broker.fenced())
                .flatMap(this::endpoint);
    }

    public Optional<Endpoint> endpoint(BrokerRegistration broker) {
        return broker.endpoints().stream()
                .filter(endpoint -> endpoint.listener().equals(listener))
                .findFirst();
    }

    /** Brokers that clients can reach, ordered by id. */
    public Stream<BrokerRegistration> unfencedBrokers() {
        return allBrokers()
                .filter(broker -> !broker.fenced() && endpoint(broker).isPresent());
    }

    /** All brokers, ordered by id. An operator also has to see those that are fenced, or that lack this listener. */
    public Stream<BrokerRegistration> allBrokers() {
        return image.brokers().values().stream().sorted(Comparator.comparingInt(BrokerRegistration::id));
    }

    /** Cluster members that have never registered as a broker, ordered by id. */
    public Stream<ClusterMember> unregisteredMembers() {
        return image.members().values().stream()
                .filter(broker -> !image.brokers().containsKey(broker.id()))
                .sorted(Comparator.comparingInt(ClusterMember::id));
    }

    /** The broker that clients send administrative requests to. Every broker accepts them, so it is the first one. */
    public int controllerId() {
        return unfencedBrokers().mapToInt(BrokerRegistration::id).findFirst().orElse(NONE);
    }

    /**
     * A partition as clients should see it. If this broker leads the partition and its log directory has failed, the
     * partition has no leader. The former leader is not in sync, but it is an eligible leader replica (KIP-966).
     */
    public PartitionImage partition(TopicImage topic, int index) {
        PartitionImage partition = topic.partitions().get(index);
        return partition.hasLeader() && offlineReplicas.isOffline(topic.name(), index)
                ? new PartitionImage(
                        partition.replicas(),
                        partition.inSync().stream()
                                .filter(replica -> replica != partition.leader())
                                .toList(),
                        PartitionImage.NO_LEADER,
                        partition.leaderEpoch(),
                        partition.partitionEpoch(),
                        new Recovery(List.of(partition.leader()), List.of(partition.leader()), false),
                        partition.reassignment(),
                        partition.directories())
                : partition;
    }

    /**
     * NONE if clients can reach the leader. LISTENER_NOT_FOUND if the leader is running without this listener,
     * otherwise LEADER_NOT_AVAILABLE.
     */
    public Errors leaderError(PartitionImage partition) {
        if (endpoint(partition.leader()).isPresent()) {
            return Errors.NONE;
        }
        BrokerRegistration leader = image.brokers().get(partition.leader());
        return leader == null || leader.fenced() ? Errors.LEADER_NOT_AVAILABLE : Errors.LISTENER_NOT_FOUND;
    }

    /** Replicas on brokers that clients of this listener cannot reach, or in failed log directories. */
    public List<Integer> offlineReplicasOf(PartitionImage partition) {
        boolean hasNoInSyncReplica = partition.leader() == PartitionImage.NO_LEADER
                && partition.inSync().isEmpty();
        List<Integer> failed = hasNoInSyncReplica ? partition.recovery().eligible() : List.of();
        return partition.replicas().stream()
                .filter(replica -> endpoint(replica).isEmpty()
                        || failed.contains(replica)
                        || !image.hasOnlineDir(replica, partition))
                .toList();
    }
}
