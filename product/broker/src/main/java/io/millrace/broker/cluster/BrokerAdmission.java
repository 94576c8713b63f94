package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.IdentityProbe;
import io.millrace.broker.cluster.join.JoinClient;
import io.millrace.broker.cluster.join.JoinRequest;
import io.millrace.broker.cluster.join.JoinResponse;
import io.millrace.broker.cluster.join.JoinResponse.Admitted;
import io.millrace.broker.cluster.join.JoinResponse.Refused;
import io.millrace.broker.cluster.join.JoinResponse.Removed;
import io.millrace.broker.cluster.join.JoinResponse.Retry;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.join.Succession;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.slow.WorkSources;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.quorum.local.NodeIdentity;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Answers brokers that join the cluster, and members that report their address. When the first broker joins, it turns
 * this single broker into a member of a cluster. Safe for any thread; blocks.
 */
final class BrokerAdmission {
    private final ClusterNode node;
    private final Supplier<Socket> sockets;
    private final MetadataLog metadata;
    private final LogDirStatus logDirs;
    private final ClientControl clients;
    private final WorkSources work;
    private final ReentrantLock lock = new ReentrantLock();
    /** Whether this broker itself is an admitted member of the cluster. Guarded by the lock. */
    private boolean selfAdmitted;

    BrokerAdmission(
            ClusterNode node, Supplier<Socket> sockets, LogDirStatus logDirs, ClientControl clients, WorkSources work) {
        this.node = node;
        this.sockets = sockets;
        this.metadata = node.metadata();
        this.logDirs = logDirs;
        this.clients = clients;
        this.work = work;
        this.selfAdmitted = node.isMember();
    }

    JoinResponse answer(JoinRequest request) {
        Uuid cluster = node.identity().clusterId();
        if (!request.cluster().equals(Uuid.ZERO_UUID) && !request.cluster().equals(cluster)) {
            // A member that reports its address would stop, although this broker is the one with the wrong directory.
            return request.joins()
                    ? new Refused("it belongs to cluster " + request.cluster() + ", and this is cluster " + cluster
                            + ". Start it with an empty data directory to join")
                    : new Retry("it belongs to another cluster, " + cluster);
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
        Optional<IdentityProbe> atAddress = IdentityProbe.ask(sockets, broker.address());
        return switch (Succession.of(StartupWait.await(metadata.latest()), broker, atAddress)) {
            case Succession.None _ -> admit(broker);
            case Succession.Rejected(JoinResponse response) -> response;
            case Succession.Replaces(int id) -> {
                StartupWait.apply(metadata, new UnregisterBroker(id));
                yield admit(new AdmitBroker(
                        id, broker.directory(), broker.address(), broker.rack(), broker.featureLevels()));
            }
        };
    }

    private JoinResponse confirmMember(AdmitBroker broker) throws IOException {
        if (!node.isMember()) {
            node.guard().calledByMember("broker " + broker.id() + " at " + broker.address());
            return new Retry("it runs with an outdated data directory");
        }
        // The latest image: this broker may not have applied the admission of a new member yet.
        ClusterImage image = StartupWait.await(metadata.latest());
        Optional<ClusterMember> member = image.members().values().stream()
                .filter(each -> each.directory().equals(broker.directory()))
                .findFirst();
        if (member.isEmpty()) {
            return new Removed(image.version());
        }
        @Nullable BrokerRegistration last = image.brokers().get(member.get().id());
        if (last != null && !last.fenced() && !member.get().address().equals(broker.address())) {
            return confirmMove(member.get(), broker);
        }
        return admit(broker);
    }

    /** A member that is not fenced has crashed a moment ago, or has another name for its host, or still runs. */
    private JoinResponse confirmMove(ClusterMember member, AdmitBroker broker) throws IOException {
        Optional<IdentityProbe> atLastAddress = IdentityProbe.ask(sockets, member.address())
                .filter(answer -> answer.directory().equals(member.directory()));
        Optional<IdentityProbe> atNewAddress =
                atLastAddress.isEmpty() ? Optional.empty() : IdentityProbe.ask(sockets, broker.address());
        if (atNewAddress.isEmpty()) {
            return new Retry("broker " + member.id() + " is not fenced yet at its last address, " + member.address());
        }
        return atNewAddress.equals(atLastAddress)
                ? admit(broker)
                : new Refused(Succession.describeCopy(member.id(), member.address()));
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
            NodeIdentity identity = node.identity();
            @Nullable BrokerRegistration self = metadata.image().brokers().get(identity.brokerId());
            if (self == null) {
                throw new IOException("it has not registered yet");
            }
            String address = self.endpoints().getFirst().address();
            // Heartbeats start first. The controller would fence this broker without them, whatever happens to the next
            // step.
            node.becomeMember(address, logDirs, clients, work);
            StartupWait.apply(
                    metadata, node.settings().admission(identity.brokerId(), identity.directoryId(), address));
            selfAdmitted = true;
        } finally {
            lock.unlock();
        }
    }
}
