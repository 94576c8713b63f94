package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.election.ElectionTimeouts;
import io.millrace.quorum.ratis.election.FirstElection;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import java.time.Duration;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Makes Ratis use {@link PeerNetwork}, and keeps the log appenders that Ratis creates. */
record PeerRpcFactory(Dependencies dependencies) implements ServerFactory {
    static final String DEPENDENCIES = "millrace.dependencies";

    /** Passed to Ratis as a parameter, and back to this factory. */
    record Dependencies(
            PeerNetwork network,
            Duration timeout,
            ElectionTimeouts timeouts,
            FirstElection firstElection,
            LogAppenders appenders,
            DurableFileNames names) {
        Parameters parameters() {
            Parameters parameters = new Parameters();
            parameters.put(DEPENDENCIES, this, Dependencies.class);
            return parameters;
        }
    }

    @Override
    public RpcType getRpcType() {
        return PeerRpcType.INSTANCE;
    }

    @Override
    public PeerRpc newRaftServerRpc(RaftServer server) {
        return new PeerRpc(dependencies, server);
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        LogAppender appender = ServerFactory.super.newLogAppender(server, state, follower);
        dependencies.appenders().add(appender);
        return appender;
    }
}
