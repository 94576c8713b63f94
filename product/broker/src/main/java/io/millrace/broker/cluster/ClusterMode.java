package io.millrace.broker.cluster;

import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.controller.QuorumState;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Whether this broker is the only one of its cluster, or one of several. Safe for any thread. */
sealed interface ClusterMode permits StandaloneMode, MemberMode {
    /** The state in which a broker registers. */
    BrokerState stateAtRegistration();

    /** Registers this run of the broker. Returns when the registration is committed. */
    void register(BrokerRegistration registration, LogDirStatus logDirs) throws IOException;

    /** The state of the metadata quorum. */
    CompletableFuture<QuorumState> quorum();
}
