package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.quorum.local.NodeIdentity;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The only broker of its cluster. It registers without permission, and is the only member of the metadata quorum. */
record StandaloneMode(NodeIdentity identity, MetadataLog metadata) implements ClusterMode {
    @Override
    public BrokerState stateAtRegistration() {
        return BrokerState.UNFENCED;
    }

    @Override
    public void register(BrokerRegistration registration, LogDirStatus logDirs) throws IOException {
        StartupWait.apply(metadata, new RegisterBroker(registration));
    }

    @Override
    public CompletableFuture<QuorumState> quorum() {
        long version = metadata.image().version();
        QuorumState.Member self = new QuorumState.Member(identity.brokerId(), identity.directoryId(), true, version, 0);
        return CompletableFuture.completedFuture(new QuorumState(identity.brokerId(), 0, version, List.of(self)));
    }
}
