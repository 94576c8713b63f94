package io.millrace.metadata.ratis;

import io.millrace.metadata.ratis.election.EarlyElection;
import io.millrace.metadata.ratis.election.ElectionTimeouts;
import io.millrace.metadata.ratis.election.FirstElection;
import io.millrace.metadata.ratis.listener.ListenerSupport;
import io.millrace.metadata.ratis.observer.LeaderAnnouncement;
import io.millrace.metadata.ratis.observer.LeftGroupFile;
import io.millrace.metadata.ratis.observer.MetadataObserver;
import io.millrace.metadata.ratis.peer.PeerNetwork;
import io.millrace.metadata.ratis.peer.PeerPosition;
import io.millrace.metadata.ratis.state.AppliedState;
import io.millrace.metadata.ratis.state.AppliedStateListener;
import io.millrace.metadata.ratis.state.QuorumMember;
import io.millrace.metadata.ratis.state.QuorumView;
import io.millrace.metadata.witness.VoterWitness;
import io.millrace.system.BlockingPool;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Ratis while this broker is in the Raft group, and the {@link MetadataObserver} while it is no voter. During a change both run. Thread-safe.
 *
 * <p>Safety does not depend on these decisions. To the group, a stopped Ratis is a peer that is down: its term, vote and log stay on the disk, and
 * it starts with them when a leader or a candidate calls.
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
    private final EarlyElection earlyElection;
    private final FirstElection firstElection = new FirstElection(InstantSource.system());
    private final Executor changes = new BlockingPool("metadata-role", 1);
    private final AtomicBoolean changing = new AtomicBoolean();

    // written with this object's lock, which is held while files are opened and closed
    private volatile @Nullable RaftNode raft;
    private volatile CompletableFuture<Void> raftStart = CompletableFuture.completedFuture(null);
    private volatile long raftStartedNanos = System.nanoTime();
    private volatile Map<String, PeerPosition> loggedPositions = Map.of();
    private volatile PeerPosition stoppedRaftPosition = PeerPosition.NONE;
    /** Whether the broker would start without Ratis. */
    private volatile boolean isOutsideGroup = true;

    /** The last term whose leader this broker has tried to replace early. */
    private volatile long earlyElectionTerm = -1;

    private volatile boolean closed;
    private volatile boolean isShuttingDown;

    /** Whether a leader has announced itself, which it does only to brokers that are no voters. */
    private volatile boolean isAnnounced;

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
        earlyElection = new EarlyElection(settings.self(), network::hasStopped, network::isConnected);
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

    /** Starts Ratis if the broker may be in the group. A new broker waits until the leader calls. */
    synchronized void start() throws IOException {
        observer.load();
        Optional<PeerPosition> left = LeftGroupFile.read(observerDirectory);
        stoppedRaftPosition = left.orElse(PeerPosition.NONE);
        if (Files.isDirectory(group) && (left.isEmpty() || observer.position().index() < 0)) {
            var _ = startRaft(true);
        }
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
        return observed.max(node == null ? stoppedRaftPosition : node.position());
    }

    /** The position that a peer has confirmed to this broker as its leader, or according to the log at the start of Ratis. */
    PeerPosition confirmedBy(String peer) {
        return raft().filter(RaftNode::isLeader)
                .map(leader -> leader.confirmedPositions().get(peer))
                // the term may have changed since the check for the leader
                .map(position -> new PeerPosition(0, position.index()))
                .orElse(PeerPosition.NONE)
                .max(loggedPosition(peer));
    }

    /** Once a later term is applied, the entry with that position has been applied too, or another history has replaced it. */
    private PeerPosition loggedPosition(String peer) {
        PeerPosition logged = loggedPositions.getOrDefault(peer, PeerPosition.NONE);
        return applied.get().term() > logged.term() ? PeerPosition.NONE : logged;
    }

    /** As {@link #position}, but waits while Ratis starts: it may call peers before its position is known here. */
    PeerPosition positionForHandshake() {
        raftStart.join();
        return position();
    }

    /** Returns Ratis for the request of a peer. Starts it for a leader, and for a candidate unless the group has a leader. May block for those. */
    RaftNode raftFor(PeerRequestType type) throws IOException {
        boolean starts = switch (type) {
            case APPEND_ENTRIES, INSTALL_SNAPSHOT -> true;
            case REQUEST_VOTE -> observer.view().leader().isEmpty();
            default -> false;
        };
        @Nullable RaftNode node = raft;
        if (starts && (node == null || node.isFormerListener())) {
            return startRaftOnDemand();
        }
        if (node == null) {
            throw new IOException("Peer " + settings.self() + " is not a voter of the metadata quorum");
        }
        return node;
    }

    private synchronized RaftNode startRaftOnDemand() throws IOException {
        if (closed) {
            throw new IOException("the peer is stopping");
        }
        @Nullable RaftNode node = raft;
        if (node != null && !node.isFormerListener()) {
            return node;
        }
        try {
            stopRaft();
            return startRaft(!applied.get().hasObservers());
        } catch (IOException | RuntimeException e) {
            listener.failed(e);
            throw e;
        }
    }

    private RaftNode startRaft(boolean mayListen) throws IOException {
        LeftGroupFile.delete(observerDirectory);
        isOutsideGroup = false;
        VoterWitness witness = new VoterWitness(RatisProperties.storage(settings.metaDirectory()));
        loggedPositions = QuorumFileCheck.run(group, witness);
        QuorumLogRecovery.run(settings.metaDirectory(), group, flusher);
        SnapshotFiles.requireSupportedFeatureLevel(RatisProperties.snapshots(group));
        ListenerSupport listeners = new ListenerSupport(
                settings.metaDirectory(), group, () -> applied.get().hasObservers(), mayListen);
        RaftNode.Elections elections = new RaftNode.Elections(timeouts, firstElection);
        RaftNode node = new RaftNode(settings, network, listeners, listener, flusher, elections, witness);
        CompletableFuture<Void> start = new CompletableFuture<>();
        raftStart = start;
        try {
            node.start();
            flusher.flush(RatisProperties.storage(settings.metaDirectory())); // a new group has its name there
            raftStartedNanos = System.nanoTime();
            raft = node;
            return node;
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
            stoppedRaftPosition = node.position();
            raft = null;
        }
    }

    /** Handles the announcement of a leader. */
    void announced(String leader, LeaderAnnouncement announcement) {
        network.updateAddress(leader, announcement.address());
        observer.announced(leader, announcement.term());
        if (!observer.isRunning()) {
            isAnnounced = true;
            tick(view());
        }
    }

    /** From now on it is no failure if Ratis shuts down. */
    void prepareShutdown() {
        isShuttingDown = true;
    }

    /** Starts a change that is due, on another thread. */
    void tick(QuorumView view) {
        if (view.leader().isPresent()) {
            firstElection.leaderSeen();
        }
        boolean isDue = hasRaftEnded()
                || mustObserve()
                || mustStopObserving()
                || mustLeaveGroup()
                || mustChangeTimeouts()
                || electsEarly(view);
        if (isDue && !closed && changing.compareAndSet(false, true)) {
            changes.execute(() -> {
                try {
                    change();
                } catch (IOException | RuntimeException e) {
                    listener.failed(e);
                } finally {
                    changing.set(false);
                }
            });
        }
    }

    private synchronized void change() throws IOException {
        if (closed) {
            return;
        }
        if (hasRaftEnded()) {
            handleEndOfRaft();
        }
        if (mustObserve()) {
            isAnnounced = false;
            observer.start(applied.get());
        } else if (mustLeaveGroup()) {
            stopRaft();
            LeftGroupFile.write(observerDirectory, stoppedRaftPosition);
            isOutsideGroup = true;
            LOG.info("This broker has left the Raft group, and observes the metadata quorum");
        } else if (mustStopObserving()) {
            observer.stop();
            if (hasRaftCaughtUp()) {
                observer.deleteLog();
            }
        } else if (mustChangeTimeouts()) {
            changeTimeouts();
        } else {
            QuorumView view = view();
            if (electsEarly(view)) {
                earlyElectionTerm = view.term();
                raft().ifPresent(node -> node.startElection(view.leader().orElseThrow()));
            }
        }
    }

    private boolean electsEarly(QuorumView view) {
        return !isShuttingDown
                && view.term() != earlyElectionTerm
                && applied.get().hasObservers()
                && raft().filter(RaftNode::isVoter).isPresent()
                && earlyElection.isDue(view);
    }

    private boolean mustChangeTimeouts() {
        return !isShuttingDown
                && applied.get().hasObservers()
                && raft().filter(RaftNode::hasOutdatedTimeouts).isPresent();
    }

    private void changeTimeouts() throws IOException {
        int factor = timeouts.factor();
        LOG.info(
                "Changing the election timeout of the metadata quorum to {} ms, because requests between voters are {}",
                settings.timing().electionMin().toMillis() * factor,
                factor == 1 ? "fast again" : "slow");
        raft().ifPresent(RaftNode::closeForRestart);
        stopRaft();
        var _ = startRaft(false);
    }

    private boolean hasRaftEnded() {
        @Nullable RaftNode node = raft;
        return node != null && !node.isAlive() && !isShuttingDown;
    }

    /** Ratis shuts down when it loses its leader while its configuration does not make it a voter. */
    private void handleEndOfRaft() throws IOException {
        @Nullable RaftNode node = raft;
        boolean isBroker = QuorumMember.addresses(applied.get().image()).containsKey(settings.self());
        if (node != null && (node.isVoter() || !isBroker)) {
            throw new IOException("Ratis has shut down. The broker's log has the reason");
        }
        stopRaft();
    }

    private boolean mustObserve() {
        return !observer.isRunning()
                && (isAnnounced
                        || (applied.get().hasObservers()
                                && raft().filter(RaftNode::isVoter).isEmpty()));
    }

    /** The leader must have said so after the start of Ratis: it may have started to add this broker since. */
    private boolean mustLeaveGroup() {
        return !isOutsideGroup && observer.isOutsideGroupAfter(raftStartedNanos);
    }

    private boolean mustStopObserving() {
        return (observer.isRunning() || observer.position().index() >= 0) && hasRaftCaughtUp();
    }

    private boolean hasRaftCaughtUp() {
        return raft().filter(node -> node.isVoter()
                        && node.leader().isPresent()
                        && node.applied().index()
                                >= Math.max(0, observer.position().index()))
                .isPresent();
    }

    @Override
    public synchronized void close() {
        closed = true;
        observer.stop();
        stopRaft();
    }
}
