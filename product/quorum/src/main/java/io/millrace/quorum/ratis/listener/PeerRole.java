package io.millrace.quorum.ratis.listener;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Gives a running peer the role that a new configuration has for it. Ratis 3.3.0 has three faults here:
 *
 * <ul>
 *   <li>It leaves a demoted voter a follower. At its next election timeout that finds that it has no vote, and shuts down.
 *   <li>To promote a listener it waits for the end of the election timer's thread, with the lock that this thread may be waiting for.
 *   <li>It does not start a peer that restarts during its promotion until a leader calls. There may be no leader without its vote.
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
                    && division.getRaftConf()
                            .getPreviousPeers(RaftPeerRole.FOLLOWER)
                            .isEmpty()
                    && isConfiguredAs(division, RaftPeerRole.FOLLOWER)) {
                setRole(division, RaftPeerRole.FOLLOWER);
            }
        }
    }

    /** Starts a peer whose promotion is not complete as the listener that it was. To be called after the start of Ratis. */
    static void completeStart(RaftServer.Division division) {
        synchronized (division) {
            if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                    && isConfiguredAs(division, RaftPeerRole.FOLLOWER)) {
                call(division, "startAsPeer", RaftPeerRole.LISTENER);
                update(division);
            }
        }
    }

    private static boolean isConfiguredAs(RaftServer.Division division, RaftPeerRole role) {
        return division.getRaftConf().getCurrentPeers(role).stream()
                .anyMatch(peer -> peer.getId().equals(division.getId()));
    }

    private static void setRole(RaftServer.Division division, RaftPeerRole role) {
        call(division, "setRole", role, "a new configuration");
    }

    /** Calls a method that Ratis does not make public. */
    static void call(Object target, String name, Object... arguments) {
        try {
            Method method = Stream.of(target.getClass().getDeclaredMethods())
                    .filter(each -> each.getName().equals(name))
                    .findFirst()
                    .orElseThrow(NoSuchMethodException::new);
            method.setAccessible(true);
            method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Unsupported version of Ratis: cannot call " + name + " of " + target.getClass(), e);
        }
    }
}
