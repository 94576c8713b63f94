package io.millrace.quorum.ratis.listener;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** Applies the workarounds for listeners to one Ratis server, as long as its group can have listeners. Thread-safe. */
public final class ListenerSupport {
    private final BooleanSupplier hasObservers;
    private final boolean mayListen;
    private final ListenerVotes votes;
    private final Set<RaftPeerId> awaitingSecondAppender = ConcurrentHashMap.newKeySet();

    /**
     * Ratis must not be running yet.
     *
     * @param group directory of the Raft group
     * @param hasObservers whether the feature level is 7 or higher
     * @param mayListen false if this broker is known to be no listener, whatever old entries of its log say
     */
    public ListenerSupport(Path metaDirectory, Path group, BooleanSupplier hasObservers, boolean mayListen)
            throws IOException {
        this.hasObservers = hasObservers;
        this.mayListen = mayListen;
        if (!mayListen) {
            ListenerVotes.handOver(metaDirectory, group);
        }
        votes = new ListenerVotes(metaDirectory);
    }

    /**
     * The configuration of a new peer before it is a member. A listener has to have its role in it. Otherwise it would not start until a leader
     * marks it as caught up, which Ratis 3.3.0 never does for listeners.
     */
    public List<RaftPeer> initialPeers(String self, String address) {
        return mayListen
                ? List.of(RaftPeer.newBuilder()
                        .setId(self)
                        .setAddress(address)
                        .setStartupRole(RaftPeerRole.LISTENER)
                        .build())
                : List.of();
    }

    private boolean canHaveListeners(RaftServer.Division division) {
        return !hasObservers.getAsBoolean()
                || division.getInfo().isListener()
                || !division.getRaftConf().getAllPeers(RaftPeerRole.LISTENER).isEmpty();
    }

    /** To be called after the start of Ratis. */
    public void started(RaftServer.Division division) {
        if (mayListen && canHaveListeners(division)) {
            PeerRole.completeStart(division);
        }
    }

    /** To be called before Ratis acts on a configuration. */
    public void configurationSet(RaftServer.Division division) {
        if (mayListen && canHaveListeners(division)) {
            PeerRole.update(division);
        }
    }

    /**
     * Whether the server still has the role of a listener, although its log says that it has left the group. A restart of Ratis ends the role.
     * That entry arrives before any that makes the peer a voter: a leader adds only peers that have its configuration.
     */
    public boolean isFormerListener(RaftServer.Division division) {
        return hasObservers.getAsBoolean()
                && division.getInfo().isListener()
                && division.getRaftConf().getPeer(division.getId(), RaftPeerRole.LISTENER) == null;
    }

    /** Whether votes and the requests of leaders have to pass the methods below. */
    public boolean checksVotes(RaftServer.Division division) {
        return mayListen && (canHaveListeners(division) || votes.isBinding(division));
    }

    public RequestVoteReplyProto requestVote(RaftServer.Division division, RequestVoteRequestProto request)
            throws IOException {
        return votes.vote(division, request, division.getRaftServer()::requestVote);
    }

    public MessageLite appendEntries(RaftServer.Division division, AppendEntriesRequestProto request)
            throws IOException {
        boolean hasConfiguration = request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry);
        return votes.follow(division, hasConfiguration, () -> {
            Optional<AppendEntriesReplyProto> refusal = votes.refusal(request);
            return refusal.isPresent()
                    ? refusal.get()
                    : division.getRaftServer().appendEntries(request);
        });
    }

    public MessageLite installSnapshot(RaftServer.Division division, InstallSnapshotRequestProto request)
            throws IOException {
        return votes.follow(division, request.hasLastRaftConfigurationLogEntryProto(), () -> {
            Optional<InstallSnapshotReplyProto> refusal = votes.refusal(request);
            return refusal.isPresent()
                    ? refusal.get()
                    : division.getRaftServer().installSnapshot(request);
        });
    }

    /**
     * Returns a {@link SurplusLogAppender} if one must replace a new appender. Of two for one follower that is the first, because Ratis commits
     * entries by the progress of the second. To be called once for each appender.
     */
    public Optional<LogAppender> surplus(LogAppender appender) {
        RaftServer.Division server = appender.getServer();
        RaftPeerId id = appender.getFollowerId();
        boolean leaderWasListener = id.equals(server.getId());
        boolean isOfNewLeader = !appender.getLeaderState().isFollowerBootstrapping(appender.getFollower());
        RaftConfiguration members = server.getRaftConf();
        boolean hasBothRoles = members.getPeer(id, RaftPeerRole.FOLLOWER) != null
                && members.getPeer(id, RaftPeerRole.LISTENER) != null;
        boolean isSurplus = leaderWasListener
                || (isOfNewLeader
                        && hasBothRoles
                        && !awaitingSecondAppender.remove(id)
                        && awaitingSecondAppender.add(id));
        return isSurplus ? Optional.of(SurplusLogAppender.of(appender)) : Optional.empty();
    }

    /**
     * Marks a follower that is a member as caught up. Ratis 3.3.0 never does so for a listener that was added under the present leader. The
     * leader would ignore newer terms of such a follower, and stop sending to it when a later addition fails.
     */
    public void markIfMember(LogAppender appender) {
        RaftServer.Division server = appender.getServer();
        if (canHaveListeners(server)
                && server.getRaftConf().getPeer(appender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                        != null) {
            PeerRole.call(appender.getFollower(), "catchUp");
        }
    }
}
