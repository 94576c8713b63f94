package io.millrace.metadata.ratis;

import io.millrace.metadata.ratis.peer.PeerNetwork;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TransferLeadershipRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes requests of other peers to the Ratis server. Requests that may wait for a disk run in a pool. Submitted commands keep their
 * order.
 */
final class PeerRequestHandler implements PeerNetwork.Handler {
    private final Supplier<RaftServer> server;
    private final PeerRequestGate gate;
    private final DurableFileNames names;
    private final ListenerVotes votes;
    private final ControllerRequestHandler controller;
    private final ExecutorService threads = new BlockingPool("peer-request", BlockingPool.MANY_TASKS);

    PeerRequestHandler(
            PeerRequestGate gate,
            Supplier<RaftServer> server,
            DurableFileNames names,
            ListenerVotes votes,
            ControllerRequestHandler controller) {
        this.server = server;
        this.gate = gate;
        this.names = names;
        this.votes = votes;
        this.controller = controller;
    }

    @Override
    public CompletableFuture<byte[]> handle(String from, byte kind, byte[] body) {
        PeerRequestType type = PeerRequestType.of(kind);
        if (type == PeerRequestType.SUBMIT || type == PeerRequestType.CONTROLLER) {
            return handle(type, body);
        }
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        threads.execute(() -> {
            var _ = handle(type, body).whenComplete((bytes, failure) -> {
                if (failure != null) {
                    response.completeExceptionally(failure);
                } else {
                    response.complete(bytes);
                }
            });
        });
        return response;
    }

    private CompletableFuture<byte[]> handle(PeerRequestType type, byte[] body) {
        try {
            gate.enter();
            try {
                return dispatch(server.get(), type, body);
            } finally {
                gate.leave();
            }
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<byte[]> dispatch(RaftServer raft, PeerRequestType type, byte[] body) throws IOException {
        return switch (type) {
            case REQUEST_VOTE -> completed(requestVote(raft, RequestVoteRequestProto.parseFrom(body)));
            case APPEND_ENTRIES -> completed(appendEntries(raft, AppendEntriesRequestProto.parseFrom(body)));
            case INSTALL_SNAPSHOT -> completed(installSnapshot(raft, InstallSnapshotRequestProto.parseFrom(body)));
            case START_ELECTION -> completed(raft.startLeaderElection(StartLeaderElectionRequestProto.parseFrom(body)));
            case SUBMIT ->
                encoded(raft.submitClientRequestAsync(
                        ClientProtoUtils.toRaftClientRequest(RaftClientRequestProto.parseFrom(body))));
            case SET_CONFIGURATION ->
                encoded(raft.setConfigurationAsync(
                        ClientProtoUtils.toSetConfigurationRequest(SetConfigurationRequestProto.parseFrom(body))));
            case TRANSFER_LEADERSHIP ->
                encoded(raft.transferLeadershipAsync(
                        ClientProtoUtils.toTransferLeadershipRequest(TransferLeadershipRequestProto.parseFrom(body))));
            case CONTROLLER -> controller.handle(body);
        };
    }

    /**
     * A vote must be durable, with the name of its file, before the candidate learns of it. Ratis tells a candidate that is no longer a voter to
     * shut down. Here it becomes a listener, and may not know that yet, so the reply is only a rejection.
     */
    private RequestVoteReplyProto requestVote(RaftServer raft, RequestVoteRequestProto request) throws IOException {
        RequestVoteReplyProto reply =
                votes.vote(division(raft, request.getServerRequest()), request, raft::requestVote);
        names.flush();
        return reply.toBuilder().setShouldShutdown(false).build();
    }

    private MessageLite appendEntries(RaftServer raft, AppendEntriesRequestProto request) throws IOException {
        boolean hasConfiguration = request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry);
        return votes.follow(division(raft, request.getServerRequest()), hasConfiguration, () -> {
            Optional<AppendEntriesReplyProto> refusal = votes.refusal(request);
            return refusal.isPresent() ? refusal.get() : raft.appendEntries(request);
        });
    }

    private MessageLite installSnapshot(RaftServer raft, InstallSnapshotRequestProto request) throws IOException {
        boolean hasConfiguration = request.hasLastRaftConfigurationLogEntryProto();
        return votes.follow(division(raft, request.getServerRequest()), hasConfiguration, () -> {
            Optional<InstallSnapshotReplyProto> refusal = votes.refusal(request);
            return refusal.isPresent() ? refusal.get() : raft.installSnapshot(request);
        });
    }

    private static RaftServer.Division division(RaftServer raft, RaftRpcRequestProto request) throws IOException {
        return raft.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
    }

    private static CompletableFuture<byte[]> completed(MessageLite reply) {
        return CompletableFuture.completedFuture(reply.toByteArray());
    }

    private static CompletableFuture<byte[]> encoded(CompletableFuture<RaftClientReply> reply) {
        return reply.thenApply(
                result -> ClientProtoUtils.toRaftClientReplyProto(result).toByteArray());
    }
}
