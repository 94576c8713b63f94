package io.millrace.quorum.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;

/**
 * A request of Ratis that only the leader can handle. It goes to this broker's own server or to another peer.
 *
 * @param create creates the request for the current leader
 * @param handler handles the request if this broker is the leader
 * @param encoder encodes the request if another broker is the leader
 */
record LeaderRequest<R extends RaftClientRequest>(
        PeerRequestType type,
        Duration timeout,
        Function<RaftPeerId, R> create,
        LocalHandler<R> handler,
        Function<R, byte[]> encoder) {
    /** A method of this broker's Ratis server. */
    interface LocalHandler<R> {
        CompletableFuture<RaftClientReply> handle(RaftServer server, R request) throws IOException;
    }

    static LeaderRequest<RaftClientRequest> submit(Duration timeout, Function<RaftPeerId, RaftClientRequest> create) {
        return new LeaderRequest<>(
                PeerRequestType.SUBMIT,
                timeout,
                create,
                RaftServer::submitClientRequestAsync,
                request -> ClientProtoUtils.toRaftClientRequestProto(request).toByteArray());
    }

    static LeaderRequest<SetConfigurationRequest> setConfiguration(
            Duration timeout, Function<RaftPeerId, SetConfigurationRequest> create) {
        return new LeaderRequest<>(
                PeerRequestType.SET_CONFIGURATION,
                timeout,
                create,
                RaftServer::setConfigurationAsync,
                request ->
                        ClientProtoUtils.toSetConfigurationRequestProto(request).toByteArray());
    }

    static LeaderRequest<TransferLeadershipRequest> transferLeadership(
            Duration timeout, Function<RaftPeerId, TransferLeadershipRequest> create) {
        return new LeaderRequest<>(
                PeerRequestType.TRANSFER_LEADERSHIP,
                timeout,
                create,
                RaftServer::transferLeadershipAsync,
                request -> ClientProtoUtils.toTransferLeadershipRequestProto(request)
                        .toByteArray());
    }
}
