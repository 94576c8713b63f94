package io.millrace.quorum.ratis;

import io.millrace.metadata.controller.QuorumState;
import io.millrace.quorum.ratis.election.ControllerAbsence;
import io.millrace.quorum.ratis.observer.LeaderAnnouncement;
import io.millrace.quorum.ratis.observer.MetadataFeed;
import io.millrace.quorum.ratis.observer.ObserverContacts;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.AppliedStateListener;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This broker among the voters and observers of the metadata quorum: its network, its role, and its requests to the leader. Thread-safe. */
final class QuorumPeer implements Closeable {
    /** An observer is out of contact when it has missed this many fetches. */
    private static final int MISSED_FETCHES = 3;

    private static final Logger LOG = LoggerFactory.getLogger(QuorumPeer.class);

    private final String self;
    private final RaftGroupId group;
    private final Duration timeout;
    private final Supplier<AppliedState> applied;
    private final PeerNetwork network;
    private final QuorumRole role;
    private final MetadataFeed feed;
    private final ObserverContacts observers;
    private final ControllerAbsence absence;
    private volatile ControllerRequestHandler controller =
            request -> CompletableFuture.failedFuture(new IOException("This broker is still starting"));

    /**
     * @param applied the newest state that the listener has received
     * @param onEvent called when a connection has ended, or a peer has sent a request that an idle cluster does not have
     */
    QuorumPeer(
            RatisSettings settings,
            Supplier<AppliedState> applied,
            AppliedStateListener listener,
            DurableFileNames.Flusher flusher,
            Runnable onEvent) {
        self = settings.self();
        group = RaftNode.group(settings.identity().clusterId());
        timeout = settings.timing().call();
        this.applied = applied;
        feed = new MetadataFeed(this::voter, this::view, settings.timing().toleratedSilence());
        network = new PeerNetwork(
                settings.peers(),
                new ConfirmedPositions(settings.self(), this::role, applied, listener),
                new PeerRequestHandler(this::role, feed, request -> controller.handle(request), onEvent));
        network.onDisconnect(onEvent);
        role = new QuorumRole(settings, network, applied, listener, flusher);

        absence = new ControllerAbsence(peer -> peer.equals(self) || network.isConnected(peer));
        observers = new ObserverContacts(
                network,
                feed,
                peer -> announce(peer, settings.advertised()),
                settings.timing().fetchWait().multipliedBy(MISSED_FETCHES));
    }

    /** The position of the storage is known before the first handshake. */
    void start() throws IOException {
        role.start();
        var _ = network.listen();
        role.tick(view());
    }

    private CompletableFuture<byte[]> announce(String peer, String address) {
        OptionalLong term = leaderTerm();
        return term.isEmpty()
                ? noLeader()
                : network.call(
                        peer,
                        PeerRequestType.ANNOUNCE.code(),
                        new LeaderAnnouncement(term.getAsLong(), address).encode(),
                        timeout);
    }

    QuorumRole role() {
        return role;
    }

    private Optional<MetadataFeed.Source> voter() {
        return role.raft().filter(RaftNode::isVoter).map(Function.identity());
    }

    private Optional<RaftNode> leading() {
        return role.raft().filter(RaftNode::isLeader);
    }

    QuorumView view() {
        return role.view();
    }

    boolean isLeader() {
        return leading().isPresent();
    }

    OptionalLong leaderTerm() {
        return role.raft().map(RaftNode::leaderTerm).orElse(OptionalLong.empty());
    }

    RaftGroupId groupId() {
        return group;
    }

    /** Returns whether the quorum is at rest, so that the next call may wait for an event. */
    boolean tick(long nowNanos) {
        QuorumView view = view();
        role.tick(view);
        role.raft().ifPresent(node -> node.tick(nowNanos));
        absence.update(view, applied.get().term(), role.timeouts().areRequestsSlow(), nowNanos)
                .ifPresent(LOG::warn);
        Map<String, String> brokers = QuorumMember.addresses(applied.get().image());
        feed.tick(brokers.keySet(), role.leader(), nowNanos);
        leading().ifPresentOrElse(leader -> observers.tick(brokers, leader), observers::reset);
        return isAtRest(view);
    }

    /** The fetches of observers end by this timer, and the leader looks after each broker that is no voter. */
    private boolean isAtRest(QuorumView view) {
        AppliedState state = applied.get();
        boolean hasController = view.leader().isPresent() && state.term() >= view.term() && !view.changing();
        boolean leadsOthersThanVoters = view.isLedBy(self)
                && state.image().members().size() != view.members().size();
        return hasController
                && !leadsOthersThanVoters
                && !feed.hasWaitingFetches()
                && !role.timeouts().areRequestsSlow()
                && role.raft().filter(RaftNode::sendsOwnHeartbeats).isEmpty();
    }

    /** Tells followers and observers of an entry that has been applied here. */
    void announceCommit() {
        role.raft().ifPresent(RaftNode::announceCommit);
        feed.respondSoon();
    }

    /** Sends an entry to the leader. The future completes when it is ordered. If the future fails, it may have been ordered anyway. */
    CompletableFuture<Void> submit(ByteBuffer entry, ClientId client, long call) {
        return sendToLeader(LeaderRequest.submit(
                timeout.multipliedBy(role.timeouts().factor()),
                leader -> RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(leader)
                        .setGroupId(group)
                        .setCallId(call)
                        .setType(RaftClientRequest.writeRequestType())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                        .build()));
    }

    /** The future fails if there is no leader, or the leader cannot be reached or rejects the request. */
    <R extends RaftClientRequest> CompletableFuture<Void> sendToLeader(LeaderRequest<R> request) {
        Optional<String> leader = role.leader();
        if (leader.isEmpty()) {
            return noLeader();
        }
        R created = request.create().apply(RaftPeerId.valueOf(leader.get()));
        CompletableFuture<RaftClientReply> reply = leader.get().equals(self)
                ? handleLocally(request.handler(), created)
                        .orTimeout(request.timeout().toMillis(), TimeUnit.MILLISECONDS)
                : network.call(
                                leader.get(),
                                request.type().code(),
                                request.encoder().apply(created),
                                request.timeout())
                        .thenCompose(QuorumPeer::decodeReply);
        return reply.thenCompose(QuorumPeer::requireSuccess);
    }

    void setControllerRequestHandler(ControllerRequestHandler handler) {
        controller = handler;
    }

    /** See {@link RatisMetadataLog#sendToController}. */
    CompletableFuture<byte[]> sendToController(byte[] request) {
        Optional<String> leader = role.leader();
        if (leader.isEmpty()) {
            return noLeader();
        }
        return leader.get().equals(self)
                ? controller.handle(request)
                : network.call(leader.get(), PeerRequestType.CONTROLLER.code(), request, timeout);
    }

    private static <T> CompletableFuture<T> noLeader() {
        return CompletableFuture.failedFuture(new IOException("The metadata quorum has no leader"));
    }

    private <R> CompletableFuture<RaftClientReply> handleLocally(LeaderRequest.LocalHandler<R> handler, R request) {
        Optional<RaftNode> node = role.raft();
        try {
            return node.isEmpty() ? noLeader() : handler.handle(node.get().server(), request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<RaftClientReply> decodeReply(byte[] bytes) {
        try {
            return CompletableFuture.completedFuture(
                    ClientProtoUtils.toRaftClientReply(RaftClientReplyProto.parseFrom(bytes)));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<Void> requireSuccess(RaftClientReply reply) {
        if (reply.isSuccess()) {
            return CompletableFuture.completedFuture(null);
        }
        @Nullable Exception failure = reply.getException();
        return CompletableFuture.failedFuture(
                failure != null ? failure : new IOException("Peer " + reply.getServerId() + " rejected the request"));
    }

    OptionalLong refusedSince(String peer) {
        return network.refusedSince(peer);
    }

    boolean isConnected(String peer) {
        if (peer.equals(self)) {
            return true;
        }
        return view().hasVoter(peer) ? network.isConnected(peer) : observers.isFetching(peer);
    }

    boolean isUnreachableObserver(String peer) {
        return observers.isUnreachable(peer);
    }

    void updateAddress(String peer, String address) {
        if (!peer.equals(self)) {
            network.updateAddress(peer, address);
        }
    }

    /** The last committed entry that each voter and observer has confirmed. Empty if this broker is not the leader. */
    Optional<Map<String, PeerPosition>> confirmedPositions() {
        return leading().map(leader -> {
            Map<String, PeerPosition> confirmed = leader.confirmedPositions();
            for (String peer : allPeers()) {
                PeerPosition fetched =
                        feed.lastFetch(peer).map(MetadataFeed.LastFetch::end).orElse(PeerPosition.NONE);
                confirmed.merge(peer, fetched, PeerPosition::max);
            }
            return confirmed;
        });
    }

    private Set<String> allPeers() {
        return QuorumMember.addresses(applied.get().image()).keySet();
    }

    /** See {@link QuorumMembership#quorum}. */
    QuorumState quorum() {
        QuorumView view = view();
        Map<String, PeerPosition> positions = confirmedPositions().orElseGet(() -> Map.of(self, role.position()));
        Set<String> peers = new LinkedHashSet<>();
        view.members().forEach(member -> peers.add(member.peer()));
        Set<Integer> registered = applied.get().image().brokers().keySet();
        allPeers().stream()
                .filter(peer -> registered.contains(RatisSettings.brokerId(peer))
                        || feed.lastFetch(peer).isPresent())
                .forEach(peers::add);
        return new QuorumState(
                view.leader().map(RatisSettings::brokerId).orElse(QuorumState.NO_LEADER),
                view.term(),
                Math.max(
                        applied.get().index(),
                        role.raft().map(RaftNode::committedIndex).orElse(-1L)),
                peers.stream()
                        .map(peer -> new QuorumState.Member(
                                RatisSettings.brokerId(peer),
                                RatisSettings.directoryId(peer),
                                view.hasVoter(peer),
                                end(peer, positions, view),
                                silentMs(peer)))
                        .toList());
    }

    /** An observer that is down has not fetched from this broker. If it has registered, it has had metadata, and must not look like a new one. */
    private long end(String peer, Map<String, PeerPosition> positions, QuorumView view) {
        long end = positions.getOrDefault(peer, PeerPosition.NONE).index();
        AppliedState state = applied.get();
        if (end >= 0 || view.hasVoter(peer) || !state.image().brokers().containsKey(RatisSettings.brokerId(peer))) {
            return end;
        }
        return Math.max(
                0,
                state.state().positions().getOrDefault(peer, PeerPosition.NONE).index());
    }

    private long silentMs(String peer) {
        if (peer.equals(self)) {
            return 0;
        }
        long inGroup = leading().map(leader -> leader.silentMs(peer)).orElse(-1L);
        return inGroup >= 0
                ? inGroup
                : feed.lastFetch(peer)
                        .map(last -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.nanos()))
                        .orElse(-1L);
    }

    /** Closes the files and connections. */
    @Override
    public void close() {
        role.close();
        network.close();
    }
}
