package io.millrace.metadata.ratis;

import io.millrace.metadata.ratis.peer.PeerPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** The log appenders of Ratis: on the leader, each sends the log to one follower. Thread-safe. */
final class LogAppenders {
    private final List<LogAppender> all = new CopyOnWriteArrayList<>();
    private final Set<RaftPeerId> awaitingSecond = ConcurrentHashMap.newKeySet();

    void add(LogAppender appender, Set<String> members) {
        all.removeIf(known -> !known.isRunning());
        all.add(appender);
        markIfMember(appender, members);
    }

    /**
     * Whether an appender must be a {@link SurplusLogAppender}. Of two for one follower that is the first, because Ratis commits entries by the
     * progress of the second. To be called once for each appender.
     */
    boolean countAndCheckIfSurplus(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        RaftPeerId id = follower.getId();
        if (id.equals(server.getId())) {
            return true; // the leader itself was the listener
        }
        boolean isOfNewLeader = !leader.isFollowerBootstrapping(follower);
        RaftConfiguration members = server.getRaftConf();
        boolean hasBothRoles = members.getPeer(id, RaftPeerRole.FOLLOWER) != null
                && members.getPeer(id, RaftPeerRole.LISTENER) != null;
        return isOfNewLeader && hasBothRoles && !awaitingSecond.remove(id) && awaitingSecond.add(id);
    }

    private List<LogAppender> running() {
        return all.stream().filter(LogAppender::isRunning).toList();
    }

    /** Tells followers the commit index now, not with the next entry. */
    void announceCommit() {
        running().forEach(LogAppender::triggerHeartbeat);
    }

    /**
     * Marks the followers that are members as caught up. Ratis 3.3.0 never does so for a listener that was added under the present leader, or
     * after an appender was restarted. The leader would ignore newer terms of such a follower, and stop sending to all of them when a later
     * addition fails.
     */
    void markMembersCaughtUp(Set<String> members) {
        all.forEach(appender -> markIfMember(appender, members));
    }

    private static void markIfMember(LogAppender appender, Set<String> members) {
        if (members.contains(appender.getFollowerId().toString())) {
            PeerRole.call(appender.getFollower(), "catchUp");
        }
    }

    /** Time since the last response of a follower in ms, or -1 if nothing is sent to it. */
    long silentMs(String peer) {
        return running().stream()
                .filter(appender -> appender.getFollowerId().toString().equals(peer))
                .mapToLong(appender ->
                        appender.getFollower().getLastRpcResponseTime().elapsedTimeMs())
                .min()
                .orElse(-1);
    }

    /** The last committed entry that each follower has confirmed to this leader. */
    Map<String, PeerPosition> confirmedPositions(long term, long committed) {
        Map<String, PeerPosition> confirmed = new TreeMap<>();
        for (LogAppender appender : running()) {
            long matched = Math.min(appender.getFollower().getMatchIndex(), committed);
            if (matched >= 0) {
                confirmed.put(appender.getFollowerId().toString(), new PeerPosition(term, matched));
            }
        }
        return confirmed;
    }
}
