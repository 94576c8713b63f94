package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.peer.PeerPosition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/** The log appenders of Ratis: on the leader, each sends the log to one follower. Thread-safe. */
final class LogAppenders {
    private final List<LogAppender> all = new CopyOnWriteArrayList<>();
    private final AtomicLong highestFollowerTerm = new AtomicLong();

    void add(LogAppender appender) {
        all.removeIf(known -> !known.isRunning());
        all.add(appender);
    }

    /**
     * Records the term in a follower's response, and reports a newer one to the leader. The appender would do that under the server's lock, which
     * a leader that steps down holds while it waits up to 5 s for its appenders.
     *
     * @throws IOException if the term is newer, so that the appender does not get the response
     */
    void responded(RaftPeerId follower, long followerTerm, long leaderTerm) throws IOException {
        highestFollowerTerm.accumulateAndGet(followerTerm, Math::max);
        if (followerTerm <= leaderTerm) {
            return;
        }
        for (LogAppender appender : running()) {
            if (appender.getFollowerId().equals(follower)) {
                var _ = appender.getLeaderState().onFollowerTerm(appender.getFollower(), followerTerm);
            }
        }
        throw new IOException("Peer " + follower + " has the newer term " + followerTerm);
    }

    long highestFollowerTerm() {
        return highestFollowerTerm.get();
    }

    /** Whether the log is sent to a peer, which need not be a member yet. */
    boolean sendsTo(String peer) {
        return silentMs(peer) >= 0;
    }

    List<LogAppender> running() {
        return all.stream().filter(LogAppender::isRunning).toList();
    }

    /** Tells followers the commit index now, not with the next entry. */
    void announceCommit() {
        running().forEach(LogAppender::triggerHeartbeat);
    }

    /**
     * Wakes the appenders whose followers lack entries or the commit index. Ratis loses a wake-up that comes while an appender builds a
     * request or is about to wait. Its follower would learn of new leaders of partitions only with the next regular heartbeat.
     */
    void wakeLagging(long committed) {
        for (LogAppender appender : running()) {
            FollowerInfo follower = appender.getFollower();
            if (follower.getMatchIndex() >= committed && follower.getCommitIndex() < committed) {
                appender.triggerHeartbeat();
            }
            if (appender.shouldSendAppendEntries()) {
                appender.notifyLogAppender();
            }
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
