package io.millrace.metadata.ratis;

import io.millrace.metadata.controller.QuorumState;
import io.millrace.metadata.ratis.peer.HandshakeRejection;
import io.millrace.metadata.ratis.peer.PeerNetwork;
import io.millrace.metadata.ratis.peer.PeerPosition;
import io.millrace.metadata.ratis.state.QuorumLogState;
import io.millrace.metadata.ratis.state.QuorumMember;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Ratis server of this broker, with its state machine and network. Thread-safe. */
final class RaftNode implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    private final RaftPeerId self;
    private final RaftGroupId group;
    private final Duration timeout;
    private final PeerNetwork network;
    private final PeerRequestGate peerRequests = new PeerRequestGate();
    private final MetadataStateMachine machine;
    private final LogAppenders appenders = new LogAppenders();
    private final RaftServer server;
    private volatile ControllerRequestHandler controller =
            request -> CompletableFuture.failedFuture(new IOException("This broker is still starting"));

    /**
     * Opens the files of the group. If there are none, the broker waits until the group adds it as a member.
     *
     * @param listener receives the state on disk before the constructor returns
     */
    RaftNode(RatisSettings settings, MetadataStateMachine.Listener listener, DurableFileNames.Flusher flusher)
            throws IOException {
        self = RaftPeerId.valueOf(settings.self());
        group = group(settings.identity().clusterId());
        timeout = settings.timing().call();
        DurableFileNames names = new DurableFileNames(
                RatisProperties.group(
                        settings.metaDirectory(), settings.identity().clusterId()),
                flusher);
        machine = new MetadataStateMachine(listener, names, this::membersChanged);
        network = new PeerNetwork(
                settings.peers(),
                new ConfirmedPositions(this, listener),
                new PeerRequestHandler(
                        peerRequests,
                        () -> this.server(),
                        names,
                        new ListenerVotes(settings.metaDirectory()),
                        request -> controller.handle(request)));
        PeerRpcFactory.Dependencies dependencies =
                new PeerRpcFactory.Dependencies(network, timeout, appenders, names, this::configurationSet);
        server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(group, asListener(settings)))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(machine)
                .setProperties(RatisProperties.of(settings))
                .setParameters(dependencies.parameters())
                .build();
    }

    static RaftGroupId group(Uuid cluster) {
        return RaftGroupId.valueOf(new UUID(cluster.getMostSignificantBits(), cluster.getLeastSignificantBits()));
    }

    /**
     * Configuration of a new peer before it is a member. Without the role of a listener it would not start until a leader marks it as caught up,
     * which Ratis 3.3.0 never does for listeners.
     */
    private static RaftPeer asListener(RatisSettings settings) {
        return QuorumMembership.raftPeer(
                new QuorumMember(settings.self(), settings.advertised(), QuorumMember.Role.LISTENER));
    }

    void start() throws IOException {
        server.start();
        PeerRole.completeStart(division());
    }

    private RaftServer server() {
        return server;
    }

    QuorumLogState state() {
        return machine.state();
    }

    RaftServer.Division division() throws IOException {
        return server.getDivision(group);
    }

    /** False if Ratis has shut down. */
    boolean isAlive() {
        try {
            return division().getInfo().isAlive();
        } catch (IOException e) {
            return false;
        }
    }

    boolean isLeader() {
        try {
            return division().getInfo().isLeaderReady();
        } catch (IOException e) {
            return false;
        }
    }

    OptionalLong leaderTerm() {
        try {
            DivisionInfo info = division().getInfo();
            long term = info.getCurrentTerm();
            return info.isLeaderReady() && info.getCurrentTerm() == term ? OptionalLong.of(term) : OptionalLong.empty();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    Optional<RaftPeerId> leader() {
        try {
            @Nullable RaftPeerId leader = division().getInfo().getLeaderId();
            return Optional.ofNullable(leader);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    RaftConfiguration configuration() throws IOException {
        return division().getRaftConf();
    }

    /** Position of the end of this peer's storage. */
    PeerPosition position() throws IOException {
        RaftServer.Division division = division();
        RaftLog log = division.getRaftLog();
        long index = Math.max(log.getFlushIndex(), log.getSnapshotIndex());
        return new PeerPosition(division.getInfo().getCurrentTerm(), index);
    }

    /** Sends an entry to the leader. The future completes when it is ordered. If the future fails, it may have been ordered anyway. */
    CompletableFuture<Void> submit(ByteBuffer entry, ClientId client, long call) {
        return sendToLeader(LeaderRequest.submit(
                timeout,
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
        Optional<RaftPeerId> leader = leader();
        if (leader.isEmpty()) {
            return noLeader();
        }
        R created = request.create().apply(leader.get());
        CompletableFuture<RaftClientReply> reply = leader.get().equals(self)
                ? handleLocally(request.handler(), created)
                        .orTimeout(request.timeout().toMillis(), TimeUnit.MILLISECONDS)
                : network.call(
                                leader.get().toString(),
                                request.type().code(),
                                request.encoder().apply(created),
                                request.timeout())
                        .thenCompose(RaftNode::decodeReply);
        return reply.thenCompose(RaftNode::requireSuccess);
    }

    void setControllerRequestHandler(ControllerRequestHandler handler) {
        controller = handler;
    }

    /** See {@link RatisMetadataLog#sendToController}. */
    CompletableFuture<byte[]> sendToController(byte[] request) {
        Optional<RaftPeerId> leader = leader();
        if (leader.isEmpty()) {
            return noLeader();
        }
        return leader.get().equals(self)
                ? controller.handle(request)
                : network.call(leader.get().toString(), PeerRequestType.CONTROLLER.code(), request, timeout);
    }

    private static <T> CompletableFuture<T> noLeader() {
        return CompletableFuture.failedFuture(new IOException("The metadata quorum has no leader"));
    }

    private <R> CompletableFuture<RaftClientReply> handleLocally(LeaderRequest.LocalHandler<R> handler, R request) {
        try {
            return handler.handle(server, request);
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
        return peer.equals(self.toString()) || network.isConnected(peer);
    }

    void updateAddress(String peer, String address) {
        if (!peer.equals(self.toString())) {
            network.updateAddress(peer, address);
        }
    }

    RaftGroupId groupId() {
        return group;
    }

    /** Called when a configuration takes effect, which is before it is committed. The first call comes before the group exists. */
    private void configurationSet() {
        if (machine.getLifeCycleState() == LifeCycle.State.NEW) {
            return;
        }
        try {
            PeerRole.update(division());
        } catch (IOException e) {
            LOG.debug("The Raft group is closed", e);
        }
    }

    /** Called when a change of the members is committed. */
    private void membersChanged() {
        try {
            appenders.markMembersCaughtUp(PeerIds.of(configuration()));
        } catch (IOException e) {
            LOG.debug("The Raft group is closed", e);
        }
    }

    /** On the leader, tells the followers the new commit index. */
    void announceCommit() {
        if (isLeader()) {
            appenders.announceCommit();
        }
    }

    /** On the leader, the last committed entry that each member has confirmed. */
    Map<String, PeerPosition> confirmedPositions() throws IOException {
        RaftServer.Division division = division();
        long term = division.getInfo().getCurrentTerm();
        long committed = division.getRaftLog().getLastCommittedIndex();
        Map<String, PeerPosition> confirmed = new TreeMap<>();
        PeerIds.of(division.getRaftConf()).forEach(peer -> confirmed.put(peer, PeerPosition.NONE));
        Map<String, PeerPosition> followers = appenders.confirmedPositions(term, committed);
        confirmed.replaceAll((peer, none) -> followers.getOrDefault(peer, none));
        long flushed = division.getRaftLog().getFlushIndex();
        confirmed.put(self.toString(), new PeerPosition(term, Math.min(committed, flushed)));
        return confirmed;
    }

    /** See {@link QuorumMembership#quorum}. */
    QuorumState quorum(List<QuorumMember> members) throws IOException {
        RaftServer.Division division = division();
        Map<String, PeerPosition> positions = isLeader() ? confirmedPositions() : Map.of(self.toString(), position());
        return new QuorumState(
                leader().map(peer -> RatisSettings.brokerId(peer.toString())).orElse(QuorumState.NO_LEADER),
                division.getInfo().getCurrentTerm(),
                division.getRaftLog().getLastCommittedIndex(),
                members.stream().map(member -> state(member, positions)).toList());
    }

    private QuorumState.Member state(QuorumMember member, Map<String, PeerPosition> positions) {
        String peer = member.peer();
        return new QuorumState.Member(
                RatisSettings.brokerId(peer),
                RatisSettings.directoryId(peer),
                member.isVoter(),
                positions.getOrDefault(peer, PeerPosition.NONE).index(),
                peer.equals(self.toString()) ? 0 : appenders.silentMs(peer));
    }

    /** Writes a snapshot of the committed entries, and closes the files and connections. */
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
        network.close();
    }

    /** Rejects peers whose storage lacks entries they have confirmed, according to the replicated state. */
    private record ConfirmedPositions(RaftNode node, MetadataStateMachine.Listener listener)
            implements PeerNetwork.PositionCheck {
        @Override
        public PeerPosition own() {
            try {
                return node.position();
            } catch (IOException e) {
                return PeerPosition.NONE;
            }
        }

        @Override
        public PeerPosition confirmed(String peer) {
            return node.state().positions().getOrDefault(peer, PeerPosition.NONE);
        }

        @Override
        public void rejectedBy(String peer, HandshakeRejection rejection) {
            if (rejection.kind() == HandshakeRejection.Kind.OUTDATED) {
                listener.failed(new IOException(rejection.message()));
            }
        }
    }
}
