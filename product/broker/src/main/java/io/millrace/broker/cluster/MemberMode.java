package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.logdir.DiskProbe;
import io.millrace.broker.cluster.logdir.FailedLogDirs;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.slow.WorkSources;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisMetadataLog;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.VoterPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/** One broker of a cluster of several. It serves clients when the active controller has unfenced it. */
final class MemberMode implements ClusterMode {
    /** The longest wait to become a voter. */
    private static final Duration VOTER_MAX = Duration.ofSeconds(10);

    private static final long VOTER_CHECK_MS = 20;

    private final NodeSettings settings;
    private final NodeIdentity identity;
    private final UpgradableMetadataLog metadata;
    private final RatisMetadataLog quorum;
    private final ClusterTasks tasks;

    /** @param metadata has joined the metadata quorum */
    MemberMode(NodeSettings settings, NodeIdentity identity, UpgradableMetadataLog metadata) {
        this.settings = settings;
        this.identity = identity;
        this.metadata = metadata;
        this.quorum = metadata.group().orElseThrow();
        this.tasks = new ClusterTasks(identity.brokerId(), metadata, quorum, settings);
    }

    RatisMetadataLog metadataQuorum() {
        return quorum;
    }

    /**
     * Waits for the time that the voters agree on, so that nothing expires by the clock of this machine alone. The wait is limited,
     * because their clocks may differ.
     */
    void awaitAgreedTime() throws IOException {
        CompletableFuture<Boolean> agreed = tasks.clocks().start();
        var _ = StartupWait.await(agreed.completeOnTimeout(false, StartupWait.USUAL.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public BrokerState stateAtRegistration() {
        return BrokerState.FENCED;
    }

    @Override
    public void register(BrokerRegistration registration, LogDirStatus logDirs) throws IOException {
        new BrokerRegistrar(settings.metaDirectory(), metadata, quorum)
                .register(registration, settings.durable(), logDirs::stored);
    }

    /**
     * Reports to the controller that this broker can serve clients. Returns when the controller has unfenced it.
     *
     * @param incarnation of the registration
     */
    void serve(Uuid incarnation, LogDirStatus logDirs, ClientControl clients, WorkSources work) throws IOException {
        tasks.serve(
                logDirs,
                new FailedLogDirs(identity.brokerId(), metadata, logDirs, tasks.heartbeats()::logDirsFailed),
                new DiskProbe(
                        logDirs,
                        DiskProbe.writer(settings.durable()),
                        settings.controller().sessionNanos()),
                clients,
                work);
        awaitAgreedTime(); // a broker that was the only one has not done so yet
        awaitBecomingVoter();
        StartupWait.await(
                tasks.heartbeats().serve(incarnation),
                "Waiting for the controller to unfence this broker, which must have all cluster metadata first");
    }

    /** A cluster whose third broker is ready should survive the loss of one, and a new voter needs a moment to start Ratis. */
    private void awaitBecomingVoter() throws IOException {
        long startNanos = System.nanoTime();
        while (isBecomingVoter() && System.nanoTime() - startNanos < VOTER_MAX.toNanos()) {
            StartupWait.sleep(VOTER_CHECK_MS);
        }
    }

    /** False for one of two brokers, which becomes a voter only after it is unfenced. */
    private boolean isBecomingVoter() {
        ClusterImage image = metadata.image();
        List<ClusterMember> eligible = image.members().values().stream()
                .filter(broker -> broker.mayVote() && image.brokers().containsKey(broker.id()))
                .toList();
        if (eligible.size() <= 2 || eligible.stream().noneMatch(broker -> broker.id() == identity.brokerId())) {
            return false;
        }
        List<String> voters =
                quorum.membership().members().stream().map(QuorumMember::peer).toList();
        return voters.contains(RatisSettings.peerId(identity))
                ? quorum.membership().isChanging()
                : voters.size()
                        < VoterPlan.voters(eligible.stream()
                                .map(broker -> Objects.requireNonNullElse(broker.rack(), ""))
                                .toList());
    }

    /** Completes when another process has registered with this broker's id. */
    CompletableFuture<Void> replaced() {
        return tasks.heartbeats().replaced();
    }

    @Override
    public CompletableFuture<QuorumState> quorum() {
        return quorum.sendToController(ControllerRequestCodec.quorum())
                .thenApply(ControllerRequestCodec::quorumResponse)
                .exceptionally(noController -> quorum.membership().quorum());
    }

    /** Moves leadership of partitions and of the metadata quorum to other brokers. Takes a limited time. */
    void shutDownControlled() {
        if (settings.controlledShutdown()) {
            quorum.prepareShutdown();
            new ControlledShutdown(identity.brokerId(), metadata, quorum.membership(), tasks.heartbeats()).run();
        }
    }

    void close() {
        tasks.close();
    }
}
