package io.millrace.metadata.ratis;

import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/**
 * Gives a running voter the role of a listener when the configuration makes it one. Ratis 3.3.0 leaves it a follower. The next time that it
 * hears from no leader it would start an election, find that it has no vote, and shut down.
 */
final class DemotedVoter {
    private DemotedVoter() {}

    /** Does nothing for other peers. Ratis makes a listener a follower again by itself. */
    static void becomeListener(RaftServer.Division division) {
        synchronized (division) { // the lock under which Ratis changes roles
            if (division.getInfo().isFollower()
                    && division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                            .anyMatch(peer -> peer.getId().equals(division.getId()))) {
                setRole(division, RaftPeerRole.LISTENER);
            }
        }
    }

    private static void setRole(RaftServer.Division division, RaftPeerRole role) {
        try {
            Method setRole = division.getClass().getDeclaredMethod("setRole", RaftPeerRole.class, Object.class);
            setRole.setAccessible(true);
            setRole.invoke(division, role, "a new configuration");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Unsupported version of Ratis: its server has no method setRole", e);
        }
    }
}
