package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.election.ElectionTimeouts;
import io.millrace.quorum.ratis.election.FirstElection;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/** Sends the requests of the Ratis server to other peers. Called by threads of Ratis, which wait for the responses. */
final class PeerRpc implements RaftServerRpc {
    /** Ratis retries a snapshot immediately. */
    private static final long PAUSE_AFTER_SNAPSHOT_FAILURE_MS = 200;

    /** The follower responds to the last part of a snapshot when the whole snapshot is on its disk. */
    private static final int SNAPSHOT_TIMEOUT_FACTOR = 10;

    /** A vote that is too late for its election still shows how long the next election has to wait. */
    private static final int VOTE_TIMEOUT_FACTOR = 10;

    private final PeerNetwork network;
    private final Duration timeout;
    private final ElectionTimeouts timeouts;
    private final FirstElection firstElection;
    private final DurableFileNames names;
    private final RaftServer server;
    private final LogAppenders appenders;

    PeerRpc(PeerRpcFactory.Dependencies dependencies, RaftServer server) {
        network = dependencies.network();
        timeout = dependencies.timeout();
        timeouts = dependencies.timeouts();
        firstElection = dependencies.firstElection();
        names = dependencies.names();
        appenders = dependencies.appenders();
        this.server = server;
    }

    /** Does nothing: the network runs with and without Ratis. */
    @Override
    public void start() {}

    /** Ratis only logs it. */
    @Override
    public InetSocketAddress getInetSocketAddress() {
        return InetSocketAddress.createUnresolved("client-port", 0);
    }

    @Override
    public RpcType getRpcType() {
        return PeerRpcType.INSTANCE;
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        for (RaftPeer peer : peers) {
            @Nullable String configured = peer.getAddress();
            if (configured != null) {
                network.setConfiguredAddress(peer.getId().toString(), configured);
            }
        }
    }

    /** The candidate's vote for itself must be durable before other peers learn of the candidacy. A pre-vote promises nothing. */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RatisProperties.increaseVoteTimeout(server.getProperties());
        RaftRpcRequestProto header = request.getServerRequest();
        PeerRequestType type = PeerRequestType.REQUEST_VOTE;
        if (request.getPreVote()) {
            return firstElection.withSkip(
                    request, RequestVoteReplyProto.parseFrom(call(header, type, request, timeout)));
        }
        long start = System.nanoTime();
        Runnable measure = () -> timeouts.answered(request.getCandidateTerm(), start, System.nanoTime());
        try {
            names.flush();
        } finally {
            measure.run(); // Ratis interrupts the flush if the election ends first
        }
        CompletableFuture<byte[]> reply = send(header, type, request, timeout.multipliedBy(VOTE_TIMEOUT_FACTOR));
        var _ = reply.thenRun(measure);
        return RequestVoteReplyProto.parseFrom(await(header, type, reply));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        long start = System.nanoTime();
        AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(
                call(request.getServerRequest(), PeerRequestType.APPEND_ENTRIES, request, timeout));
        timeouts.answered(request.getLeaderTerm(), start, System.nanoTime());
        appenders.responded(receiver(request.getServerRequest()), reply.getTerm(), request.getLeaderTerm());
        return reply;
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        try {
            InstallSnapshotReplyProto reply = InstallSnapshotReplyProto.parseFrom(call(
                    request.getServerRequest(),
                    PeerRequestType.INSTALL_SNAPSHOT,
                    request,
                    timeout.multipliedBy(SNAPSHOT_TIMEOUT_FACTOR)));
            appenders.responded(receiver(request.getServerRequest()), reply.getTerm(), request.getLeaderTerm());
            return reply;
        } catch (IOException e) {
            pause();
            throw e;
        }
    }

    private static RaftPeerId receiver(RaftRpcRequestProto header) {
        return RaftPeerId.valueOf(header.getReplyId());
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_AFTER_SNAPSHOT_FAILURE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return StartLeaderElectionReplyProto.parseFrom(
                call(request.getServerRequest(), PeerRequestType.START_ELECTION, request, timeout));
    }

    private byte[] call(RaftRpcRequestProto header, PeerRequestType type, MessageLite request, Duration responseTimeout)
            throws IOException {
        return await(header, type, send(header, type, request, responseTimeout));
    }

    private CompletableFuture<byte[]> send(
            RaftRpcRequestProto header, PeerRequestType type, MessageLite request, Duration responseTimeout) {
        return network.call(receiver(header).toString(), type.code(), request.toByteArray(), responseTimeout);
    }

    private static byte[] await(RaftRpcRequestProto header, PeerRequestType type, CompletableFuture<byte[]> reply)
            throws IOException {
        String peer = receiver(header).toString();
        try {
            return reply.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("Interrupted during a request to peer " + peer).initCause(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure
                    ? failure
                    : new IOException(
                            "The request " + type + " to peer " + peer + " failed: " + e.getCause(), e.getCause());
        }
    }

    /** Does nothing: the network reconnects by itself. */
    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

    /** Does nothing, as {@link #start}. */
    @Override
    public void close() {}
}
