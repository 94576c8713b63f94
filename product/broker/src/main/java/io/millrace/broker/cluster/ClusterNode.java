package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.BrokerRemovedException;
import io.millrace.broker.cluster.join.FormerCluster;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.metadata.local.CleanShutdownFile;
import io.millrace.metadata.local.CorruptMetadataException;
import io.millrace.metadata.local.NodeIdentity;
import io.millrace.metadata.ratis.RatisSettings;
import io.millrace.metadata.ratis.UpgradableMetadataLog;
import io.millrace.metadata.ratis.peer.PeerSettings;
import io.millrace.metadata.ratis.peer.StandaloneNode;
import io.millrace.metadata.witness.MetadataWitness;
import io.millrace.security.BrokerKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity and the metadata log of this broker, and its life in the cluster. A single broker starts in {@link
 * StandaloneMode} and changes to {@link MemberMode} when another broker joins. Safe for any thread.
 */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

    /** Anybody can make such a call, so it stops only a broker that has just started with an empty directory. */
    private static final Duration UNPROVEN_CALLS_TRUSTED = Duration.ofMinutes(10);

    private final NodeSettings settings;
    private final PeerConnectionRouter router;
    private final NodeIdentity identity;
    private final UpgradableMetadataLog metadata;
    private final MetadataWitness witness;
    private final Uuid incarnation = Uuid.randomUuid();
    private final CompletableFuture<String> mustStop = new CompletableFuture<>();
    private final AtomicBoolean calledByOtherCluster = new AtomicBoolean();
    private final AtomicBoolean warnedOfCall = new AtomicBoolean();
    private volatile ClusterMode mode;
    private volatile boolean shutDown;

    private ClusterNode(
            NodeSettings settings,
            PeerConnectionRouter router,
            NodeIdentity identity,
            UpgradableMetadataLog metadata,
            MetadataWitness witness,
            ClusterMode mode) {
        this.witness = witness;
        this.settings = settings;
        this.router = router;
        this.identity = identity;
        this.metadata = metadata;
        this.mode = mode;
    }

    /** Opens a broker that is the only one of its cluster. */
    public static ClusterNode openStandalone(NodeSettings settings, PeerConnectionRouter router) throws IOException {
        NodeIdentity identity =
                NodeIdentity.readOrCreate(settings.metaDirectory(), settings.nodeId(), settings.newClusterId());
        MetadataWitness witness = MetadataWitness.of(settings.metaDirectory(), identity);
        UpgradableMetadataLog metadata = MetadataDamage.openStandalone(settings.metaDirectory(), witness);
        try {
            identity.requireCluster(metadata.image());
        } catch (IOException e) {
            metadata.close();
            throw e;
        }
        boolean isNew = metadata.image().version() == 0;
        router.claim(identity.directoryId());
        metadata.subscribe(witness);
        agreeOnKey(router, metadata);
        ClusterNode node =
                new ClusterNode(settings, router, identity, metadata, witness, new StandaloneMode(identity, metadata));
        router.expectNoQuorum(node::answerQuorumMember);
        long trustedUntilNanos = System.nanoTime() + (isNew ? UNPROVEN_CALLS_TRUSTED.toNanos() : 0);
        router.onCallWithoutProof(caller -> node.calledWithoutProof(caller, trustedUntilNanos));
        return node;
    }

    /**
     * Opens a broker that belongs to a cluster of several, or joins one. If it turns out to be the cluster's first
     * broker, it is a single one. Returns when its metadata is up to date, which needs a majority of the voters. Waits
     * without a time limit.
     *
     * @param address HOST:PORT where other brokers reach this one
     */
    public static ClusterNode openMember(NodeSettings settings, PeerConnectionRouter router, String address)
            throws IOException {
        ClusterBootstrap bootstrap = new ClusterBootstrap(settings, router, address);
        router.expectQuorum();
        boolean joinsFirstCluster = !settings.join().isEmpty() && !NodeIdentity.isMember(settings.metaDirectory());
        if (!joinsFirstCluster
                && (UpgradableMetadataLog.isCluster(settings.metaDirectory())
                        || MetadataDamage.wasMember(settings.metaDirectory()))) {
            NodeIdentity identity = NodeIdentity.readOrCreate(settings.metaDirectory(), settings.nodeId());
            try {
                return openMember(settings, router, bootstrap, identity);
            } catch (BrokerRemovedException e) {
                if (settings.join().isEmpty()) {
                    throw e;
                }
                UpgradableMetadataLog.markRemoved(settings.metaDirectory(), identity.nextDirectoryId());
            } catch (CorruptMetadataException e) {
                bootstrap.replaceMember(identity, e);
            }
            router.expectQuorum();
        }
        Optional<NodeIdentity> assigned = bootstrap.join();
        return assigned.isEmpty()
                ? openStandalone(settings, router)
                : openMember(settings, router, bootstrap, assigned.get());
    }

    private static ClusterNode openMember(
            NodeSettings settings, PeerConnectionRouter router, ClusterBootstrap bootstrap, NodeIdentity identity)
            throws IOException {
        router.claim(identity.directoryId());
        MetadataWitness witness = MetadataWitness.of(settings.metaDirectory(), identity);
        UpgradableMetadataLog metadata =
                MetadataDamage.openMember(quorumSettings(settings, identity, router, bootstrap.address()), witness);
        metadata.subscribe(witness);
        agreeOnKey(router, metadata);
        MemberMode member = new MemberMode(settings, identity, metadata);
        try {
            bootstrap.catchUp(identity, member.metadataQuorum());
            StartupWait.applyUntilConfirmed(
                    metadata, settings.admission(identity.brokerId(), identity.directoryId(), bootstrap.address()));
            member.awaitAgreedTime();
            return new ClusterNode(settings, router, identity, metadata, witness, member);
        } catch (IOException | RuntimeException e) {
            member.close();
            metadata.close();
            throw e;
        }
    }

    private static void agreeOnKey(PeerConnectionRouter router, MetadataLog metadata) {
        BrokerKey key = router.key();
        if (key != null) {
            metadata.subscribe(new BrokerKeyAgreement(key, metadata));
        }
    }

    private static RatisSettings quorumSettings(
            NodeSettings settings, NodeIdentity identity, PeerConnectionRouter router, String address) {
        PeerSettings peers = new PeerSettings(
                identity.clusterId(),
                RatisSettings.peerId(identity),
                new InetSocketAddress(0),
                settings.quorum().call(),
                router.memberSockets(),
                router::quorumSocket,
                (from, to) -> true);
        return new RatisSettings(
                settings.metaDirectory(), identity, peers, address, settings.quorum(), RatisSettings.Limits.DEFAULTS);
    }

    /** Whether the cluster has other brokers. */
    public boolean isMember() {
        return mode instanceof MemberMode;
    }

    public NodeIdentity identity() {
        return identity;
    }

    /** The metadata log. The caller closes it after this node. */
    public UpgradableMetadataLog metadata() {
        return metadata;
    }

    NodeSettings settings() {
        return settings;
    }

    /** Registers this run of the broker. Returns when that is committed. */
    public void register(List<Endpoint> endpoints, LogDirStatus logDirs) throws IOException {
        ClusterMode present = mode;
        if (!isMember()) {
            new FormerCluster(settings.metaDirectory()).requireOtherAddress(address(endpoints.getFirst()));
        }
        present.register(
                new BrokerRegistration(
                        identity.brokerId(),
                        incarnation,
                        0,
                        endpoints,
                        settings.rack().orElse(null),
                        FeatureLevelRange.KNOWN,
                        directoryIds(logDirs),
                        present.stateAtRegistration()),
                logDirs);
    }

    /** A single log directory is not registered: the whole broker fails with it. */
    private static List<Uuid> directoryIds(LogDirStatus logDirs) {
        return logDirs.directories().size() == 1
                ? List.of()
                : logDirs.directories().stream().map(logDirs::id).toList();
    }

    /**
     * Returns when this broker may serve clients. From then on it also admits new brokers to the cluster.
     */
    public void serve(LogDirStatus logDirs, ClientControl clients) throws IOException {
        if (mode instanceof MemberMode member) {
            serve(member, logDirs, clients);
        }
        router.onJoinRequest(new BrokerAdmission(this, router.clientSockets(), logDirs, clients)::answer);
    }

    private void serve(MemberMode member, LogDirStatus logDirs, ClientControl clients) throws IOException {
        var _ = member.replaced()
                .thenAccept(nothing -> mustStop.complete(
                        "another process with broker id " + identity.brokerId() + " has registered in the cluster"));
        member.serve(incarnation, logDirs, clients);
    }

    /**
     * Changes from {@link StandaloneMode} to {@link MemberMode}, and returns when the broker is unfenced. Can be
     * repeated after a failure: steps that have succeeded are skipped. One thread at a time.
     *
     * @param address HOST:PORT where other brokers reach this one
     */
    void becomeMember(String address, LogDirStatus logDirs, ClientControl clients) throws IOException {
        if (!(mode instanceof MemberMode)) {
            // Without this file, the start after a crash would take the broker for a new member whose data is lost.
            new CleanShutdownFile(incarnation, PreviousRun.bootId(), false).write(settings.metaDirectory());
            metadata.upgradeToCluster(quorumSettings(settings, identity, router, address));
            mode = new MemberMode(settings, identity, metadata);
        }
        if (mode instanceof MemberMode member) {
            serve(member, logDirs, clients);
        }
    }

    /** Completes, with the reason, when this broker must not run any longer. */
    public CompletableFuture<String> mustStop() {
        return mustStop.copy();
    }

    /** Handles a connection of a metadata quorum that takes this single broker for a member. */
    private void answerQuorumMember(Socket socket) {
        try {
            StandaloneNode.Caller caller =
                    new StandaloneNode(identity.clusterId(), RatisSettings.peerId(identity)).reject(socket);
            if (caller.expectsThisBroker()) {
                contactedByMember(caller.peer());
            } else {
                calledByOtherCluster("broker " + RatisSettings.brokerId(caller.peer()) + " of cluster "
                        + caller.cluster() + " expects broker " + RatisSettings.brokerId(caller.expected()) + " here");
            }
        } catch (IOException e) {
            LOG.debug("A connection to the metadata quorum, which this broker does not have, has failed", e);
        }
    }

    /** Called on an event loop. */
    private void calledWithoutProof(InetAddress caller, long trustedUntilNanos) {
        if (isMember() || calledByOtherCluster.get()) {
            return;
        }
        String who = "a broker at " + caller.getHostAddress() + ", which has another key, expects a member here";
        if (System.nanoTime() - trustedUntilNanos < 0) {
            Thread.ofPlatform().daemon().name("other-cluster").start(() -> calledByOtherCluster(who));
        } else if (warnedOfCall.compareAndSet(false, true)) {
            LOG.warn(
                    "This broker is stand-alone, but {}. If this one should be that member, it runs with the wrong data"
                            + " directory, and that cluster lacks the records that it accepts",
                    who);
        }
    }

    /** Stops this broker if it is a single one, and keeps it from starting at this address again. */
    private void calledByOtherCluster(String caller) {
        @Nullable BrokerRegistration self = metadata.image().brokers().get(identity.brokerId());
        if (isMember() || self == null || !calledByOtherCluster.compareAndSet(false, true)) {
            return;
        }
        String address = address(self.endpoints().getFirst());
        FormerCluster former = new FormerCluster(settings.metaDirectory());
        String reason = former.describe(caller, address, metadata.image());
        try {
            former.record(address, reason);
        } catch (IOException e) {
            LOG.warn("Cannot record that another cluster uses the address of this broker", e);
        }
        mustStop.complete(reason);
    }

    /** Stops this broker if it is a single one: a member of its cluster proves that its data directory is outdated. */
    void contactedByMember(String member) {
        if (!isMember()) {
            try {
                witness.setMember(true);
            } catch (IOException e) {
                LOG.warn("Cannot record that this broker belongs to a cluster", e);
            }
            mustStop.complete("its data directory " + settings.metaDirectory().getParent()
                    + " is an older copy, perhaps a restored backup: other brokers have joined broker "
                    + identity.brokerId() + " since, and one of them has connected to it (" + member
                    + "). " + MetadataDamage.REJOIN);
        }
    }

    /** Moves leadership to other brokers, if there are any. Takes a limited time. */
    public void shutDownControlled() {
        if (mode instanceof MemberMode member) {
            member.shutDownControlled();
        }
        shutDown = true;
    }

    public CompletableFuture<QuorumState> quorum() {
        return mode.quorum();
    }

    /** Broker id of the active controller; -1 if it is not known. May wait for a short time. */
    public int controllerId() {
        try {
            return quorum().get(1, TimeUnit.SECONDS).leaderId();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("The active controller is not known", e);
            return QuorumState.NO_LEADER;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return QuorumState.NO_LEADER;
        }
    }

    /** HOST:PORT of an endpoint. */
    public static String address(Endpoint endpoint) {
        return Utils.formatAddress(endpoint.host(), endpoint.port());
    }

    /**
     * Stops the tasks of a member. To be called after the logs have been closed, so that all their records are on disk.
     */
    @Override
    public void close() {
        if (mode instanceof MemberMode member) {
            member.close();
            if (shutDown) {
                try {
                    CleanShutdownFile.markClean(settings.metaDirectory());
                } catch (IOException e) {
                    LOG.warn("Cannot record the clean shutdown. The next start will treat it as a crash", e);
                }
            }
        }
    }
}
