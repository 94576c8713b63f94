package io.millrace.metadata.ratis;

import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/**
 * Gives a running peer the role that a new configuration has for it. Ratis 3.3.0 gets both directions wrong:
 *
 * <ul>
 *   <li>It leaves a demoted voter a follower. At its next election timeout that finds that it has no vote, and shuts down.
 *   <li>To promote a listener it waits for the end of the election timer's thread, with the lock that this thread may be waiting for.
 * </ul>
 *
 * The same timer serves both roles, so changing the role is enough.
 */
final class PeerRole {
    private PeerRole() {}

    /** To be called before Ratis acts on the configuration. Does nothing for a leader or a candidate. */
    static void update(RaftServer.Division division) {
        synchronized (division) { // the lock under which Ratis changes roles
            if (division.getInfo().isFollower() && isConfiguredAs(division, RaftPeerRole.LISTENER)) {
                setRole(division, RaftPeerRole.LISTENER);
            } else if (division.getInfo().isListener()
                    && !QuorumMembership.isChanging(division.getRaftConf())
                    && isConfiguredAs(division, RaftPeerRole.FOLLOWER)) {
                setRole(division, RaftPeerRole.FOLLOWER);
            }
        }
    }

    private static boolean isConfiguredAs(RaftServer.Division division, RaftPeerRole role) {
        return division.getRaftConf().getCurrentPeers(role).stream()
                .anyMatch(peer -> peer.getId().equals(division.getId()));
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
