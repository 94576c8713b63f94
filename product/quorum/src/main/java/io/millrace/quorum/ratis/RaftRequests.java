package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.election.FirstElection;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.witness.VoterWitness;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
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
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.LifeCycle;

/** Passes requests of other peers to one Ratis server. Thread-safe. */
final class RaftRequests {
    private final RaftServer raft;
    private final RaftServer.Division division;
    private final DurableFileNames names;
    private final MetadataStateMachine machine;
    private final VoterWitness witness;
    private final FirstElection firstElection;

    RaftRequests(
            RaftServer.Division division,
            DurableFileNames names,
            MetadataStateMachine machine,
            VoterWitness witness,
            FirstElection firstElection) {
        this.firstElection = firstElection;
        this.machine = machine;
        this.witness = witness;
        raft = division.getRaftServer();
        this.division = division;
        this.names = names;
    }

    /** Only {@link PeerRequestType#SUBMIT} does not wait for a disk. */
    CompletableFuture<byte[]> handle(PeerRequestType type, byte[] body) throws IOException {
        return switch (type) {
            case REQUEST_VOTE -> completed(requestVote(RequestVoteRequestProto.parseFrom(body)));
            case APPEND_ENTRIES -> completed(appendEntries(AppendEntriesRequestProto.parseFrom(body)));
            case INSTALL_SNAPSHOT -> completed(installSnapshot(InstallSnapshotRequestProto.parseFrom(body)));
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
            case CONTROLLER, FETCH, ANNOUNCE -> throw new IllegalArgumentException(type + " is not a request of Ratis");
        };
    }

    /**
     * A vote must be durable, with the name of its file, before the candidate learns of it. Ratis tells a candidate that is no longer a voter to
     * shut down. Here it stays in the cluster, and may not know that yet, so the reply is only a rejection.
     */
    private RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        completeStart(request.getServerRequest());
        RequestVoteReplyProto reply = raft.requestVote(request);
        if (!request.getPreVote()) {
            names.flush();
            if (reply.getServerReply().getSuccess()) {
                witness.confirm(reply.getTerm(), RaftLog.INVALID_LOG_INDEX);
            }
        }
        return firstElection.withSkip(
                request, reply.toBuilder().setShouldShutdown(false).build());
    }

    /**
     * Ratis gives no vote on a peer that is joining or leaving the group until a leader has called it, and there may be no leader without that
     * vote. So this calls it with a heartbeat of its own term, which has no entries and commits none.
     */
    private void completeStart(RaftRpcRequestProto candidate) throws IOException {
        DivisionInfo info = division.getInfo();
        RaftPeerId candidateId = RaftPeerId.valueOf(candidate.getRequestorId());
        if (info.getLifeCycleState() != LifeCycle.State.STARTING
                || division.getRaftConf().getPeer(candidateId) == null) {
            return;
        }
        RaftPeerId leader = Objects.requireNonNullElse(info.getLeaderId(), candidateId);
        var _ = raft.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(candidate.toBuilder().setRequestorId(leader.toByteString()))
                .setLeaderTerm(info.getCurrentTerm())
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .build());
    }

    /**
     * The first snapshot of a group has term 0. Ratis fails on the entries that follow it if this peer has a later snapshot, as a former voter
     * does. With any other term before them, it tells the leader that it has them, and does not look at that term.
     */
    private AppendEntriesRequestProto withoutTermZero(AppendEntriesRequestProto request) {
        boolean isCommittedHere = request.getEntriesCount() > 0
                && request.getEntries(0).getIndex() <= division.getRaftLog().getLastCommittedIndex();
        return (isCommittedHere
                        && request.hasPreviousLog()
                        && request.getPreviousLog().getTerm() == 0)
                ? request.toBuilder()
                        .setPreviousLog(request.getPreviousLog().toBuilder().setTerm(request.getLeaderTerm()))
                        .build()
                : request;
    }

    private MessageLite appendEntries(AppendEntriesRequestProto request) throws IOException {
        AppliedState committed = machine.applied();
        List<LogEntryProto> entries = request.getEntriesList();
        if (request.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
            machine.requireSameHistory(
                    committed,
                    request.getPreviousLog().getTerm(),
                    request.getPreviousLog().getIndex());
            for (LogEntryProto entry : entries) {
                machine.requireSameHistory(committed, entry.getTerm(), entry.getIndex());
            }
            if (!entries.isEmpty()) {
                witness.mayTruncate(
                        request.getLeaderTerm(),
                        Math.max(committed.index() + 1, entries.getFirst().getIndex()));
            }
        }
        AppendEntriesReplyProto reply = raft.appendEntries(withoutTermZero(request));
        if (!entries.isEmpty() && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
            witness.confirm(
                    entries.getLast().getTerm(),
                    Math.min(entries.getLast().getIndex(), division.getRaftLog().getFlushIndex()));
        }
        return reply;
    }

    /** The leader repeats a slow request, and Ratis writes the configuration of a snapshot without a lock. */
    private synchronized MessageLite installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        witness.mayTruncate(request.getLeaderTerm(), machine.applied().index() + 1);
        return raft.installSnapshot(request);
    }

    private static CompletableFuture<byte[]> completed(MessageLite reply) {
        return CompletableFuture.completedFuture(reply.toByteArray());
    }

    private static CompletableFuture<byte[]> encoded(CompletableFuture<RaftClientReply> reply) {
        return reply.thenApply(
                result -> ClientProtoUtils.toRaftClientReplyProto(result).toByteArray());
    }
}
