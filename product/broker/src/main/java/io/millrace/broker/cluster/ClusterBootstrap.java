package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.BrokerRemovedException;
import io.millrace.broker.cluster.join.FormerCluster;
import io.millrace.broker.cluster.join.IdentityProbe;
import io.millrace.broker.cluster.join.JoinClient;
import io.millrace.broker.cluster.join.JoinRequest;
import io.millrace.broker.cluster.join.JoinResponse;
import io.millrace.broker.cluster.join.JoinResponse.Admitted;
import io.millrace.broker.cluster.join.JoinResponse.Retry;
import io.millrace.broker.cluster.join.JoinResponse.WithoutCluster;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.broker.cluster.join.ReachabilityCheck;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.join.Succession;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.quorum.local.CleanShutdownFile;
import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisMetadataLog;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.security.BrokerKey;
import io.millrace.system.HostAddresses;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Startup of a cluster member: joins a cluster, or returns to it. Owned by one thread, which blocks without a time
 * limit.
 *
 * @param address HOST:PORT where other brokers reach this one
 */
record ClusterBootstrap(NodeSettings settings, PeerConnectionRouter router, String address) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

    /**
     * Joins the cluster of the configured brokers and returns the identity that it assigns. The result is empty if this
     * broker is the cluster's first one: it is the first in the list of brokers, and it has run alone before or none of
     * the others has a cluster. If any place in the list counted, brokers that have each run alone would all stay alone.
     *
     * @throws IOException if this broker cannot join
     */
    Optional<NodeIdentity> join() throws IOException {
        Path metaDirectory = settings.metaDirectory();
        requireReachable(settings.join());
        NodeIdentity identity = NodeIdentity.readOrCreateUnassigned(metaDirectory);
        List<String> others =
                settings.join().stream().filter(other -> !isSelf(other)).toList();
        boolean isFirst = isSelf(settings.join().getFirst());
        boolean hasFormerCluster = new FormerCluster(metaDirectory).isRecorded();
        if (isFirst && identity.isMember() && !hasFormerCluster) {
            return Optional.empty();
        }
        UpgradableMetadataLog.requireNoTopicsOrConfigs(metaDirectory);
        router.claim(identity.directoryId());
        router.onJoinRequest(request -> new WithoutCluster());
        JoinClient client = new JoinClient(router.clientSockets(), others, request(identity), 0);
        boolean mayFoundCluster = isFirst && !wasAdmitted(identity) && !hasFormerCluster;
        Optional<Admitted> admitted =
                mayFoundCluster ? client.awaitAdmissionOrNoCluster() : Optional.of(client.awaitAdmission());
        if (admitted.isEmpty()) {
            LOG.info("None of {} belongs to a cluster: this broker founds one", settings.join());
            identity.assign(
                    metaDirectory,
                    settings.nodeId().orElse(NodeIdentity.FIRST_BROKER_ID),
                    settings.newClusterId().orElseGet(Uuid::randomUuid));
            return Optional.empty();
        }
        if (identity.removedBrokerId().isEmpty()) {
            // The file can exist if this broker started to become a cluster's first member. With its new id it has no
            // data.
            CleanShutdownFile.delete(metaDirectory);
        }
        UpgradableMetadataLog.prepareToJoin(metaDirectory, admitted.get().cluster());
        return Optional.of(identity.assign(
                metaDirectory, admitted.get().brokerId(), admitted.get().cluster()));
    }

    /**
     * A broker that has been removed returns with its id and to its own cluster only: its replicas may be the last ones
     * of their partitions.
     */
    private JoinRequest request(NodeIdentity identity) throws IOException {
        OptionalInt formerId = identity.removedBrokerId();
        OptionalInt configuredId = settings.nodeId();
        if (formerId.isPresent() && configuredId.isPresent() && !configuredId.equals(formerId)) {
            throw new IOException(
                    "node.id=" + configuredId.getAsInt() + " differs from the id of " + settings.metaDirectory()
                            + ", which belongs to broker " + formerId.getAsInt()
                            + ". Remove the setting, or use another data directory");
        }
        int id = formerId.orElse(configuredId.orElse(AdmitBroker.ANY_ID));
        return new JoinRequest(
                formerId.isPresent() ? identity.clusterId() : Uuid.ZERO_UUID,
                true,
                settings.admission(id, identity.directoryId(), address));
    }

    /**
     * Lets the cluster replace this member by a new one with the same broker id and logs. The old one must never vote again, because it
     * has lost entries that it has confirmed. No file is changed before the cluster has agreed. {@link #join} has to follow.
     */
    void replaceMember(NodeIdentity identity, CorruptMetadataException damage) throws IOException {
        if (damage.isFromNewerVersion()) {
            throw damage;
        }
        List<String> others =
                settings.join().stream().filter(other -> !isSelf(other)).toList();
        String withoutMajority = ". If the others have no majority without it, see 'millrace cluster recover --help'";
        if (others.isEmpty()) {
            throw damage.withNextStep(MetadataDamage.REJOIN + withoutMajority);
        }
        LOG.warn(
                "{}. This broker keeps its records, and joins its cluster again to get the metadata{}",
                damage.getMessage(),
                withoutMajority);
        router.refuseQuorum();
        router.onJoinRequest(_ -> new Retry("its metadata is damaged"));
        Uuid next = identity.nextDirectoryId();
        router.claim(next);
        JoinRequest request =
                new JoinRequest(identity.clusterId(), true, settings.admission(identity.brokerId(), next, address));
        new JoinClient(router.clientSockets(), others, request, 0).awaitAdmission();
        UpgradableMetadataLog.markRemoved(settings.metaDirectory(), next);
    }

    /**
     * Checks that this data directory is no copy of a running broker's. Until then, the quorum must not connect to other brokers: a recent
     * copy has all entries, so they would elect it. A copy of a stopped broker lacks the entries of the original's next start.
     */
    void requireOriginal(NodeIdentity identity, RatisMetadataLog quorum) throws IOException {
        if (CleanShutdownFile.read(settings.metaDirectory())
                .map(CleanShutdownFile::clean)
                .orElse(true)) {
            return;
        }
        Set<String> ownAddresses = new LinkedHashSet<>(List.of(address));
        @Nullable ClusterMember member = quorum.image().members().get(identity.brokerId());
        if (member != null) {
            ownAddresses.add(member.address());
        }
        // The image is that of the last snapshot, which can be older than this broker's admission.
        quorum.membership().members().stream()
                .filter(voter -> voter.peer().equals(RatisSettings.peerId(identity)))
                .forEach(voter -> ownAddresses.add(voter.address()));
        for (String at : ownAddresses) {
            requireOnlyOwner(identity, at);
        }
    }

    /** Checks that this broker does not run at an address in another process, with the original of this data directory. */
    private void requireOnlyOwner(NodeIdentity identity, String at) throws IOException {
        if (router.otherProcessAt(at)
                .filter(other -> other.directory().equals(identity.directoryId()))
                .isPresent()) {
            throw new IOException("This broker does not start: " + Succession.describeCopy(identity.brokerId(), at));
        }
    }

    /** Whether a cluster has admitted this broker before, even if it has been removed since. */
    private boolean wasAdmitted(NodeIdentity identity) {
        return identity.removedBrokerId().isPresent() || UpgradableMetadataLog.isCluster(settings.metaDirectory());
    }

    private void requireReachable(Collection<String> others) throws IOException {
        Path metaDirectory = settings.metaDirectory();
        @Nullable Path dataDirectory = metaDirectory.getParent();
        ReachabilityCheck.requireReachable(address, others, dataDirectory == null ? metaDirectory : dataDirectory);
    }

    /** Whether an address is that of this broker, perhaps with another name of its host. */
    private boolean isSelf(String other) {
        return other.equals(address)
                || HostAddresses.OF_PROCESS.resolve(other).equals(HostAddresses.OF_PROCESS.resolve(address));
    }

    /**
     * Returns when this broker's metadata is up to date, which needs a majority of the voters.
     *
     * @throws BrokerRemovedException if the cluster has removed this broker
     * @throws IOException if it already runs in another process
     */
    void catchUp(NodeIdentity identity, RatisMetadataLog quorum) throws IOException {
        List<String> addresses = otherAddresses(quorum);
        requireReachable(addresses);
        JoinClient others = new JoinClient(
                router.clientSockets(),
                addresses,
                new JoinRequest(
                        identity.clusterId(),
                        false,
                        settings.admission(identity.brokerId(), identity.directoryId(), address)),
                quorum.image().version());
        router.onJoinRequest(request -> answerWhileStarting(request, identity, quorum));
        try {
            if (!isCaughtUp(quorum)) {
                requireOnlyOwner(identity, address);
                waiveKeyInOpenCluster(addresses);
                logWait(quorum.membership().members());
                CompletableFuture<Void> reported =
                        addresses.isEmpty() ? new CompletableFuture<>() : reportAddress(others);
                while (!isCaughtUp(quorum)) {
                    if (reported.isCompletedExceptionally()) {
                        var _ = StartupWait.await(reported);
                    }
                }
            }
        } catch (IOException e) {
            throw !(e instanceof BrokerRemovedException) && others.isRemoved() ? new BrokerRemovedException() : e;
        }
        @Nullable ClusterMember member = quorum.image().members().get(identity.brokerId());
        @Nullable BrokerRegistration last = quorum.image().brokers().get(identity.brokerId());
        if (member != null && last != null && !last.fenced()) {
            requireOnlyOwner(identity, member.address());
        }
    }

    /** A cluster that needs no key has admitted this broker also with a wrong one, which would keep the controller out. */
    private void waiveKeyInOpenCluster(List<String> addresses) {
        BrokerKey key = router.key();
        if (key != null
                && key.joinsWithKey()
                && addresses.stream()
                        .anyMatch(other -> IdentityProbe.ask(Socket::new, other).isPresent())) {
            key.waiveGivenKey();
        }
    }

    /** Takes the new address of a member that starts at the same time: the quorum may need both for a majority. */
    private static JoinResponse answerWhileStarting(
            JoinRequest request, NodeIdentity identity, RatisMetadataLog quorum) {
        if (!request.cluster().equals(identity.clusterId())) {
            return new Retry("it is still starting");
        }
        AdmitBroker broker = request.broker();
        quorum.membership().updateAddress(RatisSettings.peerId(broker.id(), broker.directory()), broker.address());
        return new Retry("it waits for a majority of the voters itself");
    }

    private void logWait(List<QuorumMember> members) {
        if (members.size() > 1) {
            LOG.info(
                    "Waiting for an active controller, which needs a majority of the voters {}. If all other brokers have changed"
                            + " their addresses, start this one with --join and a new address",
                    members.stream().map(QuorumMember::address).toList());
        } else {
            LOG.info("Waiting for the active controller to connect to this broker at {}", address);
        }
    }

    private static boolean isCaughtUp(RatisMetadataLog quorum) throws IOException {
        try {
            return StartupWait.await(quorum.latest(), StartupWait.USUAL).isPresent();
        } catch (IOException e) {
            if (StartupWait.isUnconfirmed(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Tells the other brokers this one's address, which may have changed. Fails if they have removed this broker. */
    private static CompletableFuture<Void> reportAddress(JoinClient others) {
        CompletableFuture<Void> reported = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("report-address").start(() -> {
            try {
                others.awaitAdmission();
                reported.complete(null);
            } catch (IOException | RuntimeException e) {
                reported.completeExceptionally(e);
            }
        });
        return reported;
    }

    private List<String> otherAddresses(RatisMetadataLog quorum) throws IOException {
        Set<String> others = new LinkedHashSet<>(settings.join());
        quorum.membership().members().stream().map(QuorumMember::address).forEach(others::add);
        quorum.image().members().values().stream().map(ClusterMember::address).forEach(others::add);
        others.removeIf(this::isSelf);
        return List.copyOf(others);
    }
}
