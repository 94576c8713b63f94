package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.election.ElectionTimeouts;
import io.millrace.quorum.ratis.election.FirstElection;
import io.millrace.quorum.ratis.observer.CommittedEntry;
import io.millrace.quorum.ratis.observer.MetadataFeed;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.AppliedStateListener;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import io.millrace.quorum.witness.VoterWitness;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of the Ratis server on this broker, with its state machine. Thread-safe. */
final class RaftNode implements MetadataFeed.Source, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(30);
    private static final Duration CLOSE_CHECK = Duration.ofMillis(10);
    private static final Duration ELECTION_CHECK = Duration.ofMillis(200);

    private final RaftPeerId self;
    private final RatisSettings.Timing timing;
    private final ElectionTimeouts timeouts;
    private final int timeoutFactor;
    private final Duration toleratedSilence;
    private final PeerRequestGate peerRequests = new PeerRequestGate();
    private final MetadataStateMachine machine;
    private final LogAppenders appenders = new LogAppenders();
    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftRequests requests;

    /** Owned by the thread that calls {@link #tick}. */
    private long healthyAtNanos = System.nanoTime();

    private long heartbeatAtNanos = System.nanoTime();

    /** The decisions about elections that outlast a run of Ratis. */
    record Elections(ElectionTimeouts timeouts, FirstElection first) {}

    /**
     * Opens the files of the group. If there are none, the broker waits until the group adds it as a member.
     *
     * @param listener receives the state on disk during {@link #start}
     */
    RaftNode(
            RatisSettings settings,
            PeerNetwork network,
            AppliedStateListener listener,
            DurableFileNames.Flusher flusher,
            Elections elections,
            VoterWitness witness)
            throws IOException {
        self = RaftPeerId.valueOf(settings.self());
        timeouts = elections.timeouts();
        timeoutFactor = timeouts.factor();
        timing = settings.timing().multipliedBy(timeoutFactor);
        toleratedSilence = settings.timing().toleratedSilence();
        Uuid cluster = settings.identity().clusterId();
        DurableFileNames names =
                new DurableFileNames(RatisProperties.group(settings.metaDirectory(), cluster), flusher);
        machine = new MetadataStateMachine(listener, names, witness);
        PeerRpcFactory.Dependencies dependencies =
                new PeerRpcFactory.Dependencies(network, timing.call(), timeouts, elections.first(), appenders, names);
        server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(group(cluster)))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(machine)
                .setProperties(RatisProperties.of(settings.withTiming(timing)))
                .setParameters(dependencies.parameters())
                .build();
        division = server.getDivision(group(cluster));
        requests = new RaftRequests(division, names, machine, witness, elections.first());
    }

    static RaftGroupId group(Uuid cluster) {
        return RaftGroupId.valueOf(new UUID(cluster.getMostSignificantBits(), cluster.getLeastSignificantBits()));
    }

    void start() throws IOException {
        server.start();
    }

    RaftServer server() {
        return server;
    }

    RaftServer.Division division() {
        return division;
    }

    /** Handles a request of another peer. */
    CompletableFuture<byte[]> handle(PeerRequestType type, byte[] body) throws IOException {
        peerRequests.enter();
        try {
            if (!isAlive()) {
                throw new IOException("Ratis has shut down on peer " + self);
            }
            long start = System.nanoTime();
            CompletableFuture<byte[]> response = requests.handle(type, body);
            if (type == PeerRequestType.REQUEST_VOTE || type == PeerRequestType.APPEND_ENTRIES) {
                timeouts.answered(division.getInfo().getCurrentTerm(), start, System.nanoTime());
            }
            return response;
        } finally {
            peerRequests.leave();
        }
    }

    /** False if Ratis has shut down. */
    boolean isAlive() {
        return division.getInfo().isAlive();
    }

    boolean isLeader() {
        return division.getInfo().isLeaderReady();
    }

    /** Whether the newest configuration in this peer's log makes it a voter. */
    boolean isVoter() {
        return division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                .anyMatch(peer -> peer.getId().equals(self));
    }

    /** Whether a group of several voters has committed an entry since this server started. */
    boolean hasCommittedWithOthers() {
        return committedIndex() > machine.loaded().index()
                && division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).size() > 1;
    }

    OptionalLong leaderTerm() {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        return info.isLeaderReady() && info.getCurrentTerm() == term ? OptionalLong.of(term) : OptionalLong.empty();
    }

    Optional<String> leader() {
        @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
        return Optional.ofNullable(leader).map(RaftPeerId::toString);
    }

    @Override
    public QuorumView view() {
        RaftConfiguration configuration = division.getRaftConf();
        List<QuorumMember> members = configuration.getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                .map(peer -> new QuorumMember(peer.getId().toString(), peer.getAddress()))
                .sorted(Comparator.comparing(QuorumMember::peer))
                .toList();
        boolean isAdding = appenders.running().stream()
                .anyMatch(appender -> configuration.getPeer(appender.getFollowerId(), RaftPeerRole.FOLLOWER) == null);
        boolean isUncommitted = isLeader() && configuration.getLogEntryIndex() > committedIndex();
        return new QuorumView(
                leader(),
                division.getInfo().getCurrentTerm(),
                members,
                isAdding || isJoint(configuration) || isUncommitted);
    }

    private static boolean isJoint(RaftConfiguration configuration) {
        return !configuration.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty();
    }

    @Override
    public boolean needsRaftOn(String peer) {
        RaftConfiguration configuration = division.getRaftConf();
        return !isLeader()
                || configuration.getLogEntryIndex() > committedIndex()
                || peerIds(configuration).contains(peer)
                || appenders.sendsTo(peer);
    }

    @Override
    public AppliedState applied() {
        return machine.applied();
    }

    @Override
    public Optional<CommittedEntry> entry(long index) throws IOException {
        @Nullable
        LogEntryProto entry =
                index > machine.loaded().index() ? division.getRaftLog().get(index) : null;
        return Optional.ofNullable(entry)
                .map(found -> new CommittedEntry(
                        found.getTerm(),
                        found.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
    }

    @Override
    public OptionalLong term(long index) throws IOException {
        PeerPosition loaded = machine.loaded();
        return index == loaded.index()
                ? OptionalLong.of(loaded.term())
                : entry(index).stream().mapToLong(CommittedEntry::term).findAny();
    }

    long committedIndex() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    /** Position of the end of the files of Ratis. */
    PeerPosition position() {
        RaftLog log = division.getRaftLog();
        return new PeerPosition(
                division.getInfo().getCurrentTerm(), Math.max(log.getFlushIndex(), log.getSnapshotIndex()));
    }

    /** On the leader, tells the followers the new commit index. */
    void announceCommit() {
        if (isLeader()) {
            appenders.announceCommit();
        }
    }

    /** On the leader, the last committed entry that each member has confirmed. */
    Map<String, PeerPosition> confirmedPositions() {
        long term = division.getInfo().getCurrentTerm();
        long committed = committedIndex();
        Map<String, PeerPosition> followers = appenders.confirmedPositions(term, committed);
        Map<String, PeerPosition> confirmed = new TreeMap<>();
        peerIds(division.getRaftConf())
                .forEach(peer -> confirmed.put(peer, followers.getOrDefault(peer, PeerPosition.NONE)));
        confirmed.put(
                self.toString(),
                new PeerPosition(term, Math.min(committed, division.getRaftLog().getFlushIndex())));
        return confirmed;
    }

    /** See {@link LogAppenders#silentMs}. */
    long silentMs(String peer) {
        return appenders.silentMs(peer);
    }

    void tick(long nowNanos) {
        if (leader().isPresent()) {
            timeouts.withLeader(division.getInfo().getCurrentTerm(), nowNanos);
        } else {
            timeouts.withoutLeader();
        }
        sendHeartbeats(nowNanos);
        if (isLeader()) {
            appenders.wakeLagging(committedIndex());
        }
        checkLeadership(nowNanos);
    }

    /** Ratis sends heartbeats at half of its own election timeout, which is too rare for followers with a shorter one. */
    boolean sendsOwnHeartbeats() {
        return !timing.electionMin().equals(toleratedSilence);
    }

    private void sendHeartbeats(long nowNanos) {
        if (sendsOwnHeartbeats() && nowNanos - heartbeatAtNanos > toleratedSilence.toNanos() / 3) {
            heartbeatAtNanos = nowNanos;
            appenders.announceCommit();
        }
    }

    /** Whether this voter has to start again, because Ratis reads its timeouts only once. A leader keeps those that it has. */
    boolean hasOutdatedTimeouts() {
        return timeouts.factor() != timeoutFactor
                && isVoter()
                && !division.getInfo().isLeader();
    }

    /** Rejects further requests of peers, and waits for the running ones, whose writes {@link #close} would interrupt on a slow disk. */
    private void finishRequests() {
        var _ = peerRequests.close(CLOSE_WAIT).join();
        RaftLog log = division.getRaftLog();
        awaitWhile(() -> position().index() < log.getNextIndex() - 1);
    }

    /**
     * Ends a leadership in which a peer can never catch up. Ratis ignores the newer term of a peer that it is adding, and treats a voter as such a
     * peer once its appender was restarted. It also stops sending to that voter when an addition fails. A new leader starts without both.
     */
    private void checkLeadership(long nowNanos) {
        if (!isLeader() || reachesAllPeers()) {
            healthyAtNanos = nowNanos;
        } else if (nowNanos - healthyAtNanos > timing.electionMin().toNanos()) {
            healthyAtNanos = nowNanos;
            LOG.info(
                    "This broker gives up the controller role, because a peer has a newer term or receives no entries");
            stepDown();
        }
    }

    LogAppenders appenders() {
        return appenders;
    }

    private boolean reachesAllPeers() {
        return appenders.highestFollowerTerm() <= division.getInfo().getCurrentTerm()
                && division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                        .allMatch(voter -> voter.getId().equals(self)
                                || appenders.sendsTo(voter.getId().toString()));
    }

    /** Starts an election as if the leader had asked for it. Ratis ignores that if it has another leader by now. Waits for the disk. */
    void startElection(String stoppedLeader) {
        @Nullable TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null || !division.getInfo().isFollower()) {
            return;
        }
        LOG.info(
                "Starting an election, because the controller, broker {}, has stopped",
                RatisSettings.brokerId(stoppedLeader));
        try {
            var _ = server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(RaftPeerId.valueOf(stoppedLeader).toByteString())
                            .setReplyId(self.toByteString())
                            .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                    division.getGroup().getGroupId())))
                    .setLeaderLastEntry(last.toProto())
                    .build());
        } catch (IOException e) {
            LOG.info("Cannot start the election before its timeout: {}", e.toString());
        }
    }

    /** May fail, so callers try again while their reason lasts. */
    void stepDown() {
        try {
            var _ = server.transferLeadershipAsync(new TransferLeadershipRequest(
                    ClientId.randomId(),
                    self,
                    division.getGroup().getGroupId(),
                    0,
                    null,
                    timing.call().toMillis()));
        } catch (IOException e) {
            LOG.debug("Cannot give up the leadership of the metadata quorum", e);
        }
    }

    /** Writes a snapshot of the committed entries, and closes the files. */
    @Override
    public void close() {
        if (!peerRequests.close(Duration.ofSeconds(2)).join()) {
            LOG.debug("Closing the metadata quorum while the request of a peer is running");
        }
        try {
            server.close();
        } catch (IOException e) {
            LOG.warn("Cannot close the server of the metadata quorum cleanly", e);
        }
        // Ratis does not wait if it is shutting down by itself
        awaitWhile(() -> division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING);
    }

    /** Closes this server for a successor in the same process. No write of this one is interrupted, or still runs afterwards. */
    void closeForRestart() {
        finishRequests();
        close();
        while (isElectionRunning()) {
            LockSupport.parkNanos(ELECTION_CHECK.toNanos());
        }
        synchronized (division) { // the lock under which a follower writes its term and vote
            LOG.debug("Ratis has stopped at {}", position());
        }
    }

    /** Ratis does not wait for the thread of a candidate, which writes its term and vote without the server's lock. */
    private boolean isElectionRunning() {
        String name = Pattern.quote(self.toString()) + ".*-LeaderElection\\d+";
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        return threads.stream().anyMatch(thread -> thread.getName().matches(name));
    }

    private static void awaitWhile(BooleanSupplier condition) {
        long deadline = System.nanoTime() + CLOSE_WAIT.toNanos();
        while (condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(CLOSE_CHECK.toNanos());
        }
    }

    /** The ids of all voters. During a change, both the old and the new ones. */
    private static Set<String> peerIds(RaftConfiguration configuration) {
        return configuration.getAllPeers(RaftPeerRole.FOLLOWER).stream()
                .map(peer -> peer.getId().toString())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
