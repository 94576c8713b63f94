package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.ratis.protocol.ClientId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes {@link QuorumEntry.Heartbeat} entries while this broker is the leader. Used by the timer's thread only. */
final class HeartbeatEntries {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatEntries.class);
    private static final long AFTER_CHANGE_NANOS = Duration.ofSeconds(1).toNanos();

    private final QuorumPeer node;
    private final long intervalNanos;
    private final ClientId client = ClientId.randomId();
    private long lastCall;
    private long lastVersion;
    private long lastNanos = System.nanoTime();

    HeartbeatEntries(QuorumPeer node, Duration interval) {
        this.node = node;
        intervalNanos = interval.toNanos();
    }

    /** Writes one soon after a change of the image, so that all brokers know who has that change. */
    void tick(long nowNanos, long imageVersion) {
        if (nowNanos - lastNanos
                < (imageVersion == lastVersion ? intervalNanos : Math.min(intervalNanos, AFTER_CHANGE_NANOS))) {
            return;
        }
        node.confirmedPositions().ifPresent(positions -> {
            lastNanos = nowNanos;
            lastVersion = imageVersion;
            ByteBuffer entry = ByteBuffer.wrap(QuorumEntryCodec.encode(new QuorumEntry.Heartbeat(positions)));
            var _ = node.submit(entry, client, ++lastCall).exceptionally(failure -> {
                LOG.debug("Cannot write a heartbeat to the metadata log", failure);
                return null;
            });
        });
    }
}
