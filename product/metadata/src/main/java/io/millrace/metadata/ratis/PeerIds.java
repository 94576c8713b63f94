package io.millrace.metadata.ratis;

import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/** Extracts the ids of all voters and listeners from a Raft configuration. During a change, both the old and the new ones. */
final class PeerIds {
    private static final Set<RaftPeerRole> ROLES = Set.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);

    private PeerIds() {}

    static Set<String> of(RaftConfiguration configuration) {
        Set<String> ids = new TreeSet<>();
        for (RaftPeerRole role : ROLES) {
            for (RaftPeer peer : configuration.getAllPeers(role)) {
                ids.add(peer.getId().toString());
            }
        }
        return ids;
    }
}
