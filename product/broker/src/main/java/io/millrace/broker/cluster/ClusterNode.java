package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.BrokerRemovedException;
import io.millrace.broker.cluster.join.FormerCluster;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.broker.cluster.join.StartCheck;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.cluster.upgrade.ClusterMigration;
import io.millrace.broker.slow.WorkSources;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.quorum.local.CleanShutdownFile;
import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.quorum.ratis.peer.PeerSettings;
import io.millrace.quorum.witness.MetadataWitness;
import io.millrace.security.BrokerKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity and the metadata log of this broker, and its life in the cluster. A single broker starts in {@link
 * StandaloneMode} and changes to {@link MemberMode} when another broker joins. Safe for any thread.
 */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

    private final NodeSettings settings;
    private final PeerConnectionRouter router;
    private final NodeIdentity identity;
    private final UpgradableMetadataLog metadata;
    private final StandaloneGuard guard;
    private final Uuid incarnation = Uuid.randomUuid();
    private final CompletableFuture<String> mustStop = new CompletableFuture<>();
    private volatile ClusterMode mode;
    private volatile boolean shutDown;

    private ClusterNode(
            NodeSettings settings,
            PeerConnectionRouter router,
            NodeIdentity identity,
            UpgradableMetadataLog metadata,
            MetadataWitness witness,
            ClusterMode mode) {
        this.settings = settings;
        this.router = router;
        this.identity = identity;
        this.metadata = metadata;
        this.mode = mode;
        guard = new StandaloneGuard(
                settings.metaDirectory(), identity, metadata, witness, this::isMember, mustStop::complete);
    }

    /** Opens a broker that is the only one of its cluster. */
    public static ClusterNode openStandalone(NodeSettings settings, PeerConnectionRouter router) throws IOException {
        NodeIdentity identity =
                NodeIdentity.readOrCreate(settings.metaDirectory(), settings.nodeId(), settings.newClusterId());
        MetadataWitness witness = MetadataWitness.of(settings.metaDirectory(), identity);
        UpgradableMetadataLog metadata = MetadataDamage.openStandalone(settings.metaDirectory(), witness);
        try {
            identity.requireCluster(metadata.image());
            ClusterMigration.runAlone(settings.metaDirectory(), metadata);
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
        node.guard.watch(router, isNew, !settings.join().isEmpty());
        return node;
    }

    /**
     * Opens a broker that belongs to a cluster of several, or joins one. If it turns out to be the cluster's first
     * broker, it is a single one. Returns when its metadata is up to date, which needs a majority of the voters. Waits
     * without a time limit.
     *
     * @param address HOST:PORT where other brokers reach this one
     */
    public static ClusterNode openMember(
            NodeSettings settings, PeerConnectionRouter router, String address, StartCheck check) throws IOException {
        ClusterBootstrap bootstrap = new ClusterBootstrap(settings, router, address);
        router.expectQuorum();
        migration(settings, router).prepare();
        boolean joinsFirstCluster = !settings.join().isEmpty() && !NodeIdentity.isMember(settings.metaDirectory());
        if (!joinsFirstCluster
                && (UpgradableMetadataLog.isCluster(settings.metaDirectory())
                        || MetadataDamage.wasMember(settings.metaDirectory()))) {
            NodeIdentity identity = NodeIdentity.readOrCreate(settings.metaDirectory(), settings.nodeId());
            try {
                return openMember(settings, router, bootstrap, identity, check);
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
                : openMember(settings, router, bootstrap, assigned.get(), check);
    }

    private static ClusterNode openMember(
            NodeSettings settings,
            PeerConnectionRouter router,
            ClusterBootstrap bootstrap,
            NodeIdentity identity,
            StartCheck check)
            throws IOException {
        router.claim(identity.directoryId());
        MetadataWitness witness = MetadataWitness.of(settings.metaDirectory(), identity);
        CompletableFuture<Void> isOriginal = new CompletableFuture<>();
        Supplier<Socket> sockets = () -> {
            isOriginal.join();
            return router.memberSockets().get();
        };
        UpgradableMetadataLog metadata;
        try {
            metadata = MetadataDamage.openMember(
                    quorumSettings(settings, identity, router, sockets, bootstrap.address()), witness);
        } catch (IOException | RuntimeException e) {
            isOriginal.completeExceptionally(e);
            throw e;
        }
        metadata.subscribe(witness);
        agreeOnKey(router, metadata);
        MemberMode member = new MemberMode(settings, identity, metadata);
        try {
            bootstrap.requireOriginal(identity, member.metadataQuorum());
            isOriginal.complete(null);
            check.run(identity.brokerId(), metadata.image());
            bootstrap.catchUp(identity, member.metadataQuorum());
            check.run(identity.brokerId(), metadata.image());
            migration(settings, router).complete(metadata);
            StartupWait.applyUntilConfirmed(
                    metadata, settings.admission(identity.brokerId(), identity.directoryId(), bootstrap.address()));
            member.awaitAgreedTime();
            return new ClusterNode(settings, router, identity, metadata, witness, member);
        } catch (IOException | RuntimeException e) {
            isOriginal.completeExceptionally(e);
            member.close();
            metadata.close();
            throw e;
        }
    }

    private static ClusterMigration migration(NodeSettings settings, PeerConnectionRouter router) {
        return new ClusterMigration(settings.metaDirectory(), settings.join(), router.clientSockets());
    }

    private static void agreeOnKey(PeerConnectionRouter router, MetadataLog metadata) {
        BrokerKey key = router.key();
        if (key != null) {
            metadata.subscribe(new BrokerKeyAgreement(key, metadata));
        }
    }

    private static RatisSettings quorumSettings(
            NodeSettings settings,
            NodeIdentity identity,
            PeerConnectionRouter router,
            Supplier<Socket> sockets,
            String address) {
        PeerSettings peers = new PeerSettings(
                identity.clusterId(),
                RatisSettings.peerId(identity),
                new InetSocketAddress(0),
                settings.quorum().call(),
                sockets,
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

    StandaloneGuard guard() {
        return guard;
    }

    NodeSettings settings() {
        return settings;
    }

    /** Registers this run of the broker. Returns when that is committed. */
    public void register(List<Endpoint> endpoints, LogDirStatus logDirs) throws IOException {
        ClusterMode present = mode;
        if (!isMember()) {
            new FormerCluster(settings.metaDirectory())
                    .requireOtherAddress(endpoints.getFirst().address());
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
    public void serve(LogDirStatus logDirs, ClientControl clients, WorkSources work) throws IOException {
        if (mode instanceof MemberMode member) {
            serve(member, logDirs, clients, work);
        }
        router.onJoinRequest(new BrokerAdmission(this, router.clientSockets(), logDirs, clients, work)::answer);
    }

    private void serve(MemberMode member, LogDirStatus logDirs, ClientControl clients, WorkSources work)
            throws IOException {
        var _ = member.replaced()
                .thenAccept(nothing -> mustStop.complete(
                        "another process with broker id " + identity.brokerId() + " has registered in the cluster"));
        member.serve(incarnation, logDirs, clients, work);
    }

    /**
     * Changes from {@link StandaloneMode} to {@link MemberMode}, and returns when the broker is unfenced. Can be
     * repeated after a failure: steps that have succeeded are skipped. One thread at a time.
     *
     * @param address HOST:PORT where other brokers reach this one
     */
    void becomeMember(String address, LogDirStatus logDirs, ClientControl clients, WorkSources work)
            throws IOException {
        if (!(mode instanceof MemberMode)) {
            // Without this file, the start after a crash would take the broker for a new member whose data is lost.
            new CleanShutdownFile(incarnation, PreviousRun.bootId(), false).write(settings.metaDirectory());
            metadata.upgradeToCluster(quorumSettings(settings, identity, router, router.memberSockets(), address));
            mode = new MemberMode(settings, identity, metadata);
        }
        if (mode instanceof MemberMode member) {
            serve(member, logDirs, clients, work);
        }
    }

    /** Completes, with the reason, when this broker must not run any longer. */
    public CompletableFuture<String> mustStop() {
        return mustStop.copy();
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
