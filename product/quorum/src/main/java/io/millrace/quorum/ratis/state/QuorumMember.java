package io.millrace.quorum.ratis.state;

import io.millrace.metadata.ClusterImage;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * A member of the Raft group.
 *
 * @param peer see {@link #peerId}
 * @param address HOST:PORT
 */
public record QuorumMember(String peer, String address, Role role) {
    /** Voters elect the leader and acknowledge entries. Listeners only receive the log, and exist only below feature level 7. */
    public enum Role {
        VOTER,
        LISTENER
    }

    /**
     * Id of a broker among its peers. It contains the id of the data directory, because a broker with a new directory does not have the entries
     * that it confirmed before.
     */
    public static String peerId(int brokerId, Uuid directoryId) {
        return brokerId + "." + directoryId;
    }

    /** The addresses of all brokers of the cluster, by peer id. */
    public static Map<String, String> addresses(ClusterImage image) {
        Map<String, String> addresses = new TreeMap<>();
        image.members()
                .values()
                .forEach(broker -> addresses.put(peerId(broker.id(), broker.directory()), broker.address()));
        return addresses;
    }

    public boolean isVoter() {
        return role == Role.VOTER;
    }

    public QuorumMember withRole(Role newRole) {
        return new QuorumMember(peer, address, newRole);
    }
}
