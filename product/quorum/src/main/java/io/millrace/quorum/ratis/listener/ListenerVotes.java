package io.millrace.quorum.ratis.listener;

import io.millrace.system.DurableFiles;
import io.millrace.system.IoFunction;
import io.millrace.system.IoSupplier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * Lets a listener vote. A leader makes a listener a voter with an entry of the log. If it loses its leadership before the listener has the entry, it
 * needs the listener's vote to become leader again, but Ratis lets no listener vote: the cluster would have no controller any more. Only
 * candidates that regard this peer as a voter ask it.
 *
 * <p>Ratis does not know of these votes. So they are stored in a file of their own, and also bind this peer after it has become a voter: it never
 * votes for two candidates in one term, and accepts nothing from the leader of an earlier term, who could otherwise commit entries that the new
 * leader does not have. Thread-safe.
 */
final class ListenerVotes {
    static final String FILE = "listener-vote";

    private final Path file;
    private @Nullable Vote last;

    /** The latest vote of this peer as a listener. */
    record Vote(long term, String candidate) {}

    ListenerVotes(Path metaDirectory) throws IOException {
        file = metaDirectory.resolve(FILE);
        last = read(file);
    }

    private static @Nullable Vote read(Path file) throws IOException {
        try {
            String[] fields = Files.readString(file).strip().split(" ", 2);
            return new Vote(Long.parseLong(fields[0]), fields[1]);
        } catch (NoSuchFileException e) {
            return null;
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw new IOException(file + " is damaged. Remove it if this broker's metadata are not needed any more", e);
        }
    }

    /** Whether the last vote restricts this peer. It does not once the log has an entry of its term: no other candidate of that term has one. */
    synchronized boolean isBinding(RaftServer.Division division) {
        return last != null && last.term() > lastEntry(division).getTerm();
    }

    /** Makes the last vote one that Ratis knows of, and deletes the file. Ratis must not be running. */
    static void handOver(Path metaDirectory, Path group) throws IOException {
        Path file = metaDirectory.resolve(FILE);
        @Nullable Vote vote = read(file);
        if (vote == null) {
            return;
        }
        if (Files.isDirectory(group)) {
            persist(vote, group);
        }
        Files.delete(file);
    }

    private static void persist(Vote vote, Path group) throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            RaftStorageMetadataFile metadata = storage.getMetadataFile();
            if (metadata.getMetadata().getTerm() <= vote.term()) {
                metadata.persist(RaftStorageMetadata.valueOf(vote.term(), RaftPeerId.valueOf(vote.candidate())));
            }
            DurableFiles.flush(storage.getStorageDir().getCurrentDir().toPath());
        }
    }

    /** Answers a request. One at a time, so that the term before a vote is known. */
    synchronized RequestVoteReplyProto vote(
            RaftServer.Division division,
            RequestVoteRequestProto request,
            IoFunction<RequestVoteRequestProto, RequestVoteReplyProto> voter)
            throws IOException {
        String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
        Vote vote = new Vote(request.getCandidateTerm(), candidate);
        if (last != null && last.term() >= vote.term() && !request.getPreVote()) {
            return reply(division, request, last.equals(vote)).toBuilder()
                    .setTerm(Math.max(last.term(), division.getInfo().getCurrentTerm()))
                    .build();
        }
        if (!division.getInfo().isListener()) {
            return voter.apply(request);
        }
        // in its present term, this peer may have voted as a voter
        boolean mayVote = request.getPreVote() || division.getInfo().getCurrentTerm() < vote.term();
        boolean granted = mayVote && isUpToDate(division, request);
        if (granted && !request.getPreVote()) {
            DurableFiles.write(
                    file, ByteBuffer.wrap((vote.term() + " " + candidate + "\n").getBytes(StandardCharsets.UTF_8)));
            last = vote;
        }
        return reply(division, request, granted);
    }

    /**
     * Runs a request of a leader. No vote comes in between if this peer is a listener, or the request may make it one.
     *
     * @param hasConfiguration whether the request contains a configuration
     */
    MessageLite follow(RaftServer.Division division, boolean hasConfiguration, IoSupplier<MessageLite> call)
            throws IOException {
        if (!hasConfiguration && !division.getInfo().isListener()) {
            return call.get();
        }
        synchronized (this) {
            return call.get();
        }
    }

    /**
     * Returns the answer to a leader that this peer must not follow any more, because it has voted in a later term. Empty for other leaders. The
     * term in the answer ends the leadership.
     */
    synchronized Optional<AppendEntriesReplyProto> refusal(AppendEntriesRequestProto request) {
        return last == null || request.getLeaderTerm() >= last.term()
                ? Optional.empty()
                : Optional.of(AppendEntriesReplyProto.newBuilder()
                        .setServerReply(reply(request.getServerRequest(), false))
                        .setTerm(last.term())
                        .setResult(AppendResult.NOT_LEADER)
                        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                        .build());
    }

    /** As for entries. */
    synchronized Optional<InstallSnapshotReplyProto> refusal(InstallSnapshotRequestProto request) {
        return last == null || request.getLeaderTerm() >= last.term()
                ? Optional.empty()
                : Optional.of(InstallSnapshotReplyProto.newBuilder()
                        .setServerReply(reply(request.getServerRequest(), false))
                        .setTerm(last.term())
                        .setResult(InstallSnapshotResult.NOT_LEADER)
                        .build());
    }

    private static boolean isUpToDate(RaftServer.Division division, RequestVoteRequestProto request) {
        return TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(lastEntry(division)) >= 0;
    }

    private static TermIndex lastEntry(RaftServer.Division division) {
        TermIndex inLog = division.getRaftLog().getLastEntryTermIndex();
        return inLog == null ? division.getStateMachine().getLastAppliedTermIndex() : inLog;
    }

    private static RequestVoteReplyProto reply(
            RaftServer.Division division, RequestVoteRequestProto request, boolean granted) {
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(reply(request.getServerRequest(), granted))
                .setTerm(division.getInfo().getCurrentTerm())
                .setLastEntry(lastEntry(division).toProto())
                .build();
    }

    private static RaftRpcReplyProto reply(RaftRpcRequestProto request, boolean success) {
        return RaftRpcReplyProto.newBuilder()
                .setRequestorId(request.getRequestorId())
                .setReplyId(request.getReplyId())
                .setRaftGroupId(request.getRaftGroupId())
                .setCallId(request.getCallId())
                .setSuccess(success)
                .build();
    }
}
