package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.JoinClient;
import io.millrace.broker.cluster.join.JoinRequest;
import io.millrace.broker.cluster.join.JoinResponse;
import io.millrace.broker.cluster.join.JoinResponse.Admitted;
import io.millrace.broker.cluster.join.JoinResponse.Refused;
import io.millrace.broker.cluster.join.JoinResponse.Removed;
import io.millrace.broker.cluster.join.JoinResponse.Retry;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.local.NodeIdentity;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Answers brokers that join the cluster, and members that report their address. When the first broker joins, it turns
 * this single broker into a member of a cluster. Safe for any thread; blocks.
 */
final class BrokerAdmission {
    private final ClusterNode node;
    private final MetadataLog metadata;
    private final LogDirStatus logDirs;
    private final Consumer<Boolean> refuseClients;
    private final ReentrantLock lock = new ReentrantLock();
    /** Whether this broker itself is an admitted member of the cluster. Guarded by the lock. */
    private boolean selfAdmitted;

    /** @param refuseClients see {@link ClusterNode#serve} */
    BrokerAdmission(ClusterNode node, LogDirStatus logDirs, Consumer<Boolean> refuseClients) {
        this.node = node;
        this.metadata = node.metadata();
        this.logDirs = logDirs;
        this.refuseClients = refuseClients;
        this.selfAdmitted = node.isMember();
    }

    JoinResponse answer(JoinRequest request) {
        Uuid cluster = node.identity().clusterId();
        if (!request.cluster().equals(Uuid.ZERO_UUID) && !request.cluster().equals(cluster)) {
            return new Refused("it belongs to cluster " + request.cluster() + ", and this is cluster " + cluster
                    + ". Start it with an empty data directory to join");
        }
        try {
            return request.joins() ? admitNew(request.broker()) : confirmMember(request.broker());
        } catch (IOException e) {
            return new Retry(String.valueOf(e.getMessage()));
        }
    }

    /** Admits only a broker that can be reached: the cluster would wait for any other. */
    private JoinResponse admitNew(AdmitBroker broker) throws IOException {
        Optional<String> failure = JoinClient.connectFailure(broker.address());
        if (failure.isPresent()) {
            return new Retry("it cannot connect to this broker at " + broker.address() + " (" + failure.get()
                    + "). Check --listen or advertised.listeners of this broker");
        }
        becomeMember();
        removePredecessor(broker);
        return admit(broker);
    }

    /** Removes the member that a broker was before it lost its metadata. Partitions keep the broker as a replica. */
    private void removePredecessor(AdmitBroker broker) throws IOException {
        if (broker.id() == AdmitBroker.ANY_ID) {
            return;
        }
        ClusterImage image = StartupWait.await(metadata.latest());
        @Nullable ClusterMember member = image.members().get(broker.id());
        if (member != null
                && NodeIdentity.isSuccessor(broker.directory(), member.directory())
                && broker.featureLevels().contains(image.featureLevel())) {
            @Nullable BrokerRegistration last = image.brokers().get(broker.id());
            if (last != null && !last.fenced()) {
                throw new IOException("the last run of broker " + broker.id() + " is not fenced yet");
            }
            StartupWait.apply(metadata, new UnregisterBroker(broker.id()));
        }
    }

    private JoinResponse confirmMember(AdmitBroker broker) throws IOException {
        if (!node.isMember()) {
            node.contactedByMember("broker " + broker.id() + " at " + broker.address());
            return new Retry("it runs with an outdated data directory");
        }
        // The latest image: this broker may not have applied the admission of a new member yet.
        ClusterImage image = StartupWait.await(metadata.latest());
        boolean isMember = image.members().values().stream()
                .anyMatch(member -> member.directory().equals(broker.directory()));
        return isMember ? admit(broker) : new Removed(image.version());
    }

    private JoinResponse admit(AdmitBroker broker) throws IOException {
        CommandResult result = StartupWait.await(metadata.submit(broker)).result();
        return switch (result) {
            case CommandResult.Admitted admitted -> new Admitted(node.identity().clusterId(), admitted.brokerId());
            case CommandResult.Refused refused -> new Refused(refused.message());
            default -> throw new IllegalStateException("Unexpected result of AdmitBroker: " + result);
        };
    }

    /**
     * Makes this broker a member of the cluster, if it is not one yet. Repeats the steps that an earlier attempt has
     * not completed.
     */
    private void becomeMember() throws IOException {
        lock.lock();
        try {
            if (selfAdmitted) {
                return;
            }
            if (metadata.image().featureLevel() < FeatureLevel.CLUSTER) {
                StartupWait.apply(metadata, new RaiseFeatureLevel(FeatureLevel.CLUSTER));
            }
            NodeIdentity identity = node.identity();
            @Nullable BrokerRegistration self = metadata.image().brokers().get(identity.brokerId());
            if (self == null) {
                throw new IOException("it has not registered yet");
            }
            String address = ClusterNode.address(self.endpoints().getFirst());
            // Heartbeats start first. The controller would fence this broker without them, whatever happens to the next
            // step.
            node.becomeMember(address, logDirs, refuseClients);
            StartupWait.apply(
                    metadata, node.settings().admission(identity.brokerId(), identity.directoryId(), address));
            selfAdmitted = true;
        } finally {
            lock.unlock();
        }
    }
}
