package io.millrace.metadata.ratis;

import io.millrace.metadata.ratis.peer.PeerNetwork;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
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

    private final PeerNetwork network;
    private final Duration timeout;
    private final DurableFileNames names;
    private final Runnable onConfiguration;
    private final RaftServer server;
    private final LogAppenders appenders;

    PeerRpc(PeerRpcFactory.Dependencies dependencies, RaftServer server) {
        network = dependencies.network();
        timeout = dependencies.timeout();
        names = dependencies.names();
        onConfiguration = dependencies.onConfiguration();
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

    /** The only call with which Ratis announces a configuration before it acts on it. */
    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        for (RaftPeer peer : peers) {
            @Nullable String configured = peer.getAddress();
            if (configured != null) {
                network.setConfiguredAddress(peer.getId().toString(), configured);
            }
        }
        onConfiguration.run();
    }

    /** The candidate's vote for itself must be durable before other peers learn of the candidacy. */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RatisProperties.increaseVoteTimeout(server.getProperties());
        names.flush();
        return RequestVoteReplyProto.parseFrom(
                call(request.getServerRequest(), PeerRequestType.REQUEST_VOTE, request, timeout));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(
                call(request.getServerRequest(), PeerRequestType.APPEND_ENTRIES, request, timeout));
        appenders.responded(reply.getTerm());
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
            appenders.responded(reply.getTerm());
            return reply;
        } catch (IOException e) {
            pause();
            throw e;
        }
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
        String peer = RaftPeerId.valueOf(header.getReplyId()).toString();
        try {
            return network.call(peer, type.code(), request.toByteArray(), responseTimeout)
                    .get();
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
