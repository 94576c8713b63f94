package io.millrace.broker.cluster.controller;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.quorum.ratis.QuorumMembership;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.state.QuorumMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Transfers the role of the active controller to another broker. */
public interface ControllerTransfer {
    /** Whether this broker is the active controller. */
    boolean isController();

    /** Peer ids of the other voters that are unfenced, as far as this broker knows. A controller leaves out those that it cannot reach, such as its stopped predecessor. */
    List<String> successors(ClusterImage image) throws IOException;

    /** Completes when the successor is the controller. */
    CompletableFuture<Void> transferTo(String successor);

    static ControllerTransfer of(int brokerId, QuorumMembership membership) {
        return new ControllerTransfer() {
            @Override
            public boolean isController() {
                return membership.isLeader();
            }

            @Override
            public List<String> successors(ClusterImage image) throws IOException {
                return membership.members().stream()
                        .map(QuorumMember::peer)
                        .filter(peer -> !membership.isLeader() || membership.isConnected(peer))
                        .filter(peer -> image.members().values().stream()
                                .anyMatch(broker -> broker.id() != brokerId
                                        && isPeer(broker, peer)
                                        && image.isActiveBroker(broker.id())))
                        .toList();
            }

            @Override
            public CompletableFuture<Void> transferTo(String successor) {
                return membership.transferLeadership(successor);
            }
        };
    }

    private static boolean isPeer(ClusterMember broker, String peer) {
        return RatisSettings.peerId(broker.id(), broker.directory()).equals(peer);
    }
}
