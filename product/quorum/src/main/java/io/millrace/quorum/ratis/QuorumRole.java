package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.election.EarlyElection;
import io.millrace.quorum.ratis.election.ElectionTimeouts;
import io.millrace.quorum.ratis.election.FirstElection;
import io.millrace.quorum.ratis.observer.LeaderAnnouncement;
import io.millrace.quorum.ratis.observer.LeftGroupFile;
import io.millrace.quorum.ratis.observer.MetadataObserver;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.role.RoleEffect;
import io.millrace.quorum.ratis.role.RoleEffect.BeginChange;
import io.millrace.quorum.ratis.role.RoleEffect.ChangeTimeouts;
import io.millrace.quorum.ratis.role.RoleEffect.DeleteObserverLog;
import io.millrace.quorum.ratis.role.RoleEffect.MarkAsLeft;
import io.millrace.quorum.ratis.role.RoleEffect.StartElection;
import io.millrace.quorum.ratis.role.RoleEffect.StartObserver;
import io.millrace.quorum.ratis.role.RoleEffect.StartRatis;
import io.millrace.quorum.ratis.role.RoleEffect.StopBroker;
import io.millrace.quorum.ratis.role.RoleEffect.StopObserver;
import io.millrace.quorum.ratis.role.RoleEffect.StopRatis;
import io.millrace.quorum.ratis.role.RoleEvent;
import io.millrace.quorum.ratis.role.RoleEvent.CandidateCalled;
import io.millrace.quorum.ratis.role.RoleEvent.ChangeBegun;
import io.millrace.quorum.ratis.role.RoleEvent.ChangeEnded;
import io.millrace.quorum.ratis.role.RoleEvent.Checked;
import io.millrace.quorum.ratis.role.RoleEvent.Closed;
import io.millrace.quorum.ratis.role.RoleEvent.LeaderAnnounced;
import io.millrace.quorum.ratis.role.RoleEvent.LeaderCalled;
import io.millrace.quorum.ratis.role.RoleEvent.Loaded;
import io.millrace.quorum.ratis.role.RoleEvent.RatisLogRead;
import io.millrace.quorum.ratis.role.RoleEvent.RatisStarted;
import io.millrace.quorum.ratis.role.RoleEvent.RatisStopped;
import io.millrace.quorum.ratis.role.RoleEvent.ShutdownBegun;
import io.millrace.quorum.ratis.role.RoleStateMachine;
import io.millrace.quorum.ratis.role.RoleStatus;
import io.millrace.quorum.ratis.role.RoleStatus.Ratis;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.AppliedStateListener;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import io.millrace.quorum.witness.VoterWitness;
import io.millrace.system.BlockingPool;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Ratis while this broker is in the Raft group, and the {@link MetadataObserver} while it is no voter, as the {@link RoleStateMachine} decides.
 * Thread-safe. This object's lock is held while files are opened and closed, and that of the state machine only for one event.
 */
final class QuorumRole implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumRole.class);

    private final RatisSettings settings;
    private final PeerNetwork network;
    private final Supplier<AppliedState> applied;
    private final AppliedStateListener listener;
    private final DurableFileNames.Flusher flusher;
    private final Path group;
    private final Path observerDirectory;
    private final MetadataObserver observer;
    private final ElectionTimeouts timeouts;
    private final FirstElection firstElection = new FirstElection(InstantSource.system());
    private final Executor changes = new BlockingPool("metadata-role", 1);
    private final RoleStateMachine machine;

    // written with this object's lock
    private volatile @Nullable RaftNode raft;
    private volatile CompletableFuture<Void> raftStart = CompletableFuture.completedFuture(null);

    /** @param applied the newest state that the listener has received */
    QuorumRole(
            RatisSettings settings,
            PeerNetwork network,
            Supplier<AppliedState> applied,
            AppliedStateListener listener,
            DurableFileNames.Flusher flusher) {
        this.settings = settings;
        this.network = network;
        this.applied = applied;
        this.listener = listener;
        this.flusher = flusher;
        timeouts = new ElectionTimeouts(settings.timing().electionMin());
        machine = new RoleStateMachine(new EarlyElection(settings.self(), network::hasStopped, network::isConnected));
        group = RatisProperties.group(
                settings.metaDirectory(), settings.identity().clusterId());
        observerDirectory = RatisProperties.observer(settings.metaDirectory());
        Duration timeout = settings.timing().call().plus(settings.timing().fetchWait());
        observer = new MetadataObserver(
                observerDirectory,
                settings.self(),
                network,
                (peer, request) -> network.call(peer, PeerRequestType.FETCH.code(), request, timeout),
                listener);
    }

    synchronized void start() throws IOException {
        observer.load();
        execute(step(new Loaded(
                Files.isDirectory(group),
                LeftGroupFile.read(observerDirectory),
                observer.position().index())));
    }

    ElectionTimeouts timeouts() {
        return timeouts;
    }

    /** Empty while Ratis does not run. */
    Optional<RaftNode> raft() {
        return Optional.ofNullable(raft).filter(RaftNode::isAlive);
    }

    /** The group as the observer knows it, or else as Ratis does, which learns nothing after it has been removed. */
    QuorumView view() {
        QuorumView observed = observer.view();
        return raft().filter(node -> node.isLeader() || observed.leader().isEmpty())
                .map(RaftNode::view)
                .orElse(observed);
    }

    /** The leader of {@link #view}. */
    Optional<String> leader() {
        Optional<String> observed = observer.view().leader();
        return raft().filter(node -> node.isLeader() || observed.isEmpty())
                .flatMap(RaftNode::leader)
                .or(() -> observed);
    }

    /** Position of the end of this broker's storage. */
    PeerPosition position() {
        // in this order, because the observer's files are deleted when Ratis has their entries
        PeerPosition observed = observer.position();
        @Nullable RaftNode node = raft;
        return observed.max(node == null ? query(RoleStateMachine::stoppedPosition) : node.position());
    }

    /** The position that a peer has confirmed to this broker as its leader, or according to the log at the start of Ratis. */
    PeerPosition confirmedBy(String peer) {
        long appliedTerm = applied.get().term();
        return raft().filter(RaftNode::isLeader)
                .map(leader -> leader.confirmedPositions().get(peer))
                // the term may have changed since the check for the leader
                .map(position -> new PeerPosition(0, position.index()))
                .orElse(PeerPosition.NONE)
                .max(query(state -> state.loggedPosition(peer, appliedTerm)));
    }

    /** As {@link #position}, but waits while Ratis starts: it may call peers before its position is known here. */
    PeerPosition positionForHandshake() {
        raftStart.join();
        return position();
    }

    /** Returns Ratis for the request of a peer. May block while it starts for a leader or a candidate. */
    RaftNode raftFor(PeerRequestType type) throws IOException {
        if (!startFor(type).isEmpty()) {
            synchronized (this) {
                try {
                    execute(startFor(type));
                } catch (IOException | RuntimeException e) {
                    listener.failed(e);
                    throw e;
                }
            }
        }
        @Nullable RaftNode node = raft;
        if (node == null) {
            throw new IOException("Peer " + settings.self() + " is not a voter of the metadata quorum");
        }
        return node;
    }

    private List<RoleEffect> startFor(PeerRequestType type) {
        if (raft != null) {
            return List.of();
        }
        return switch (type) {
            case APPEND_ENTRIES, INSTALL_SNAPSHOT -> step(new LeaderCalled());
            case REQUEST_VOTE ->
                step(new CandidateCalled(observer.view().leader().isPresent()));
            default -> List.of();
        };
    }

    /** Handles the announcement of a leader. */
    void announced(String leader, LeaderAnnouncement announcement) {
        network.updateAddress(leader, announcement.address());
        observer.announced(leader, announcement.term());
        beginChangeIfDue(new LeaderAnnounced(status(view())));
    }

    /** From now on it is no failure if Ratis shuts down. */
    void prepareShutdown() {
        var _ = step(new ShutdownBegun());
    }

    /** Starts a change that is due, on another thread. */
    void tick(QuorumView view) {
        if (view.leader().isPresent()) {
            firstElection.leaderSeen();
        }
        beginChangeIfDue(new Checked(status(view)));
    }

    @Override
    public synchronized void close() {
        var _ = step(new Closed());
        observer.stop();
        stopRaft();
    }

    // ---- events in, effects out

    private RoleStatus status(QuorumView view) {
        AppliedState state = applied.get();
        return new RoleStatus(
                ratisStatus(state),
                new RoleStatus.Observer(
                        observer.isRunning(), observer.position().index(), observer.outsideGroupAtNanos()),
                view);
    }

    private Ratis ratisStatus(AppliedState state) {
        @Nullable RaftNode node = raft;
        if (node == null) {
            return new Ratis.Stopped();
        }
        return node.isAlive()
                ? new Ratis.Running(
                        node.isVoter(),
                        node.leader().isPresent(),
                        node.applied().index(),
                        node.hasOutdatedTimeouts())
                : new Ratis.Ended(
                        node.isVoter(), QuorumMember.addresses(state.image()).containsKey(settings.self()));
    }

    private List<RoleEffect> step(RoleEvent event) {
        return query(state -> state.step(event));
    }

    private <T> T query(Function<RoleStateMachine, T> query) {
        synchronized (machine) {
            return query.apply(machine);
        }
    }

    private void beginChangeIfDue(RoleEvent event) {
        if (step(event).contains(new BeginChange())) {
            beginChange();
        }
    }

    private void beginChange() {
        changes.execute(this::change);
    }

    private synchronized void change() {
        try {
            execute(step(new ChangeBegun(status(view()))));
        } catch (IOException | RuntimeException e) {
            listener.failed(e);
        } finally {
            var _ = step(new ChangeEnded());
        }
    }

    /** Needs this object's lock. */
    private void execute(List<RoleEffect> effects) throws IOException {
        for (RoleEffect effect : effects) {
            switch (effect) {
                case BeginChange _ -> beginChange();
                case StartRatis _ -> startRaft();
                case StopRatis _ -> stopRaft();
                case ChangeTimeouts _ -> changeTimeouts();
                case MarkAsLeft _ -> {
                    LeftGroupFile.write(observerDirectory, query(RoleStateMachine::stoppedPosition));
                    LOG.info("This broker has left the Raft group, and observes the metadata quorum");
                }
                case StartObserver _ -> observer.start(applied.get());
                case StopObserver _ -> observer.stop();
                case DeleteObserverLog _ -> observer.deleteLog();
                case StartElection(String stoppedLeader) -> raft().ifPresent(node -> node.startElection(stoppedLeader));
                case StopBroker _ -> throw new IOException("Ratis has shut down. The broker's log has the reason");
            }
        }
    }

    private void startRaft() throws IOException {
        LeftGroupFile.delete(observerDirectory);
        VoterWitness witness = new VoterWitness(RatisProperties.storage(settings.metaDirectory()));
        var _ = step(new RatisLogRead(QuorumFileCheck.run(group, witness)));
        QuorumLogRecovery.run(settings.metaDirectory(), group, flusher);
        SnapshotFiles.requireSupportedFeatureLevel(RatisProperties.snapshots(group));
        FormerListeners.remove(settings.metaDirectory(), group);
        RaftNode.Elections elections = new RaftNode.Elections(timeouts, firstElection);
        RaftNode node = new RaftNode(settings, network, listener, flusher, elections, witness);
        CompletableFuture<Void> start = new CompletableFuture<>();
        raftStart = start;
        try {
            node.start();
            flusher.flush(RatisProperties.storage(settings.metaDirectory())); // a new group has its name there
            var _ = step(new RatisStarted(System.nanoTime()));
            raft = node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        } finally {
            start.complete(null);
        }
    }

    private void stopRaft() {
        @Nullable RaftNode node = raft;
        if (node != null) {
            node.close();
            var _ = step(new RatisStopped(node.position()));
            raft = null;
        }
    }

    private void changeTimeouts() throws IOException {
        int factor = timeouts.factor();
        LOG.info(
                "Changing the election timeout of the metadata quorum to {} ms, because requests between voters are {}",
                settings.timing().electionMin().toMillis() * factor,
                factor == 1 ? "fast again" : "slow");
        raft().ifPresent(RaftNode::closeForRestart);
        stopRaft();
        startRaft();
    }
}
