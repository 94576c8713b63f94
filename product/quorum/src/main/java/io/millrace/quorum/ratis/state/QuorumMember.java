package io.millrace.quorum.ratis.state;

import io.millrace.metadata.ClusterImage;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * A voter of the metadata quorum, which is a member of the Raft group.
 *
 * @param peer see {@link #peerId}
 * @param address HOST:PORT
 */
public record QuorumMember(String peer, String address) {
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
}
