package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.FormerCluster;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataLog;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.peer.StandaloneNode;
import io.millrace.quorum.witness.MetadataWitness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a stand-alone broker that other brokers call as a member of their cluster. Its data directory is then an older copy, or is not the
 * one that belongs at its address. Does nothing once the broker is a member. Safe for any thread.
 */
final class StandaloneGuard {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneGuard.class);

    /** Anybody can make such a call, so it stops only a broker that has just started with an empty directory. */
    private static final Duration UNPROVEN_CALLS_TRUSTED = Duration.ofMinutes(10);

    private final Path metaDirectory;
    private final NodeIdentity identity;
    private final MetadataLog metadata;
    private final MetadataWitness witness;
    private final BooleanSupplier isMember;
    private final Consumer<String> stop;
    private final AtomicBoolean calledByOtherCluster = new AtomicBoolean();
    private final AtomicBoolean warnedOfCall = new AtomicBoolean();

    /** @param stop takes the reason why the broker must not run any longer */
    StandaloneGuard(
            Path metaDirectory,
            NodeIdentity identity,
            MetadataLog metadata,
            MetadataWitness witness,
            BooleanSupplier isMember,
            Consumer<String> stop) {
        this.metaDirectory = metaDirectory;
        this.identity = identity;
        this.metadata = metadata;
        this.witness = witness;
        this.isMember = isMember;
        this.stop = stop;
    }

    /**
     * @param isNew whether the broker has started with an empty directory
     * @param hasJoin whether its configuration names other brokers
     */
    void watch(PeerConnectionRouter router, boolean isNew, boolean hasJoin) {
        router.expectNoQuorum(socket -> answerQuorumMember(socket, isNew || hasJoin));
        long trustedUntilNanos = System.nanoTime() + (isNew ? UNPROVEN_CALLS_TRUSTED.toNanos() : 0);
        router.onCallWithoutProof(caller -> calledWithoutProof(caller, trustedUntilNanos));
    }

    private void answerQuorumMember(Socket socket, boolean mayBeMeantAsMember) {
        try {
            StandaloneNode.Caller caller =
                    new StandaloneNode(identity.clusterId(), RatisSettings.peerId(identity)).reject(socket);
            if (caller.expectsThisBroker()) {
                calledByMember(caller.peer());
                return;
            }
            String who = "broker " + RatisSettings.brokerId(caller.peer()) + " of cluster " + caller.cluster()
                    + " expects broker " + RatisSettings.brokerId(caller.expected()) + " here";
            // A broker that has run before and has topics may just have got a free address.
            if (mayBeMeantAsMember || metadata.image().topics().isEmpty()) {
                calledByOtherCluster(who);
            } else {
                warnOfCall(who);
            }
        } catch (IOException e) {
            LOG.debug("A connection to the metadata quorum, which this broker does not have, has failed", e);
        }
    }

    /** Called on an event loop. */
    private void calledWithoutProof(InetAddress caller, long trustedUntilNanos) {
        if (isMember.getAsBoolean() || calledByOtherCluster.get()) {
            return;
        }
        String who = "a broker at " + caller.getHostAddress() + ", which has another key, expects a member here";
        if (System.nanoTime() - trustedUntilNanos < 0) {
            Thread.ofPlatform().daemon().name("other-cluster").start(() -> calledByOtherCluster(who));
        } else {
            warnOfCall(who);
        }
    }

    private void warnOfCall(String who) {
        if (!isMember.getAsBoolean() && warnedOfCall.compareAndSet(false, true)) {
            LOG.warn(
                    "This broker is stand-alone, but {}. If this one should be that member, it runs with the wrong data"
                            + " directory, and that cluster lacks the records that it accepts",
                    who);
        }
    }

    /** Also keeps the broker from starting at this address again. */
    private void calledByOtherCluster(String caller) {
        @Nullable BrokerRegistration self = metadata.image().brokers().get(identity.brokerId());
        if (isMember.getAsBoolean() || self == null || !calledByOtherCluster.compareAndSet(false, true)) {
            return;
        }
        String address = self.endpoints().getFirst().address();
        FormerCluster former = new FormerCluster(metaDirectory);
        String reason = former.describe(caller, address, metadata.image());
        try {
            former.record(address, reason);
        } catch (IOException e) {
            LOG.warn("Cannot record that another cluster uses the address of this broker", e);
        }
        stop.accept(reason);
    }

    /** A member of this broker's own cluster proves that the data directory is outdated. */
    void calledByMember(String member) {
        if (isMember.getAsBoolean()) {
            return;
        }
        try {
            witness.setMember(true);
        } catch (IOException e) {
            LOG.warn("Cannot record that this broker belongs to a cluster", e);
        }
        stop.accept("its data directory " + metaDirectory.getParent()
                + " is an older copy, perhaps a restored backup: other brokers have joined broker "
                + identity.brokerId() + " since, and one of them has connected to it (" + member
                + "). " + MetadataDamage.REJOIN);
    }
}
