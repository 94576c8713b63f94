package io.millrace.metadata.ratis;

import io.millrace.metadata.ratis.state.QuorumEntry;
import io.millrace.metadata.ratis.state.QuorumEntryCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.ratis.protocol.ClientId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes {@link QuorumEntry.Heartbeat} entries while this broker is the leader. Used by the timer's thread only. */
final class HeartbeatEntries {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatEntries.class);

    private final QuorumPeer node;
    private final long intervalNanos;
    private final ClientId client = ClientId.randomId();
    private long lastCall;
    private long lastNanos = System.nanoTime();

    HeartbeatEntries(QuorumPeer node, Duration interval) {
        this.node = node;
        intervalNanos = interval.toNanos();
    }

    void tick(long nowNanos) {
        if (nowNanos - lastNanos < intervalNanos) {
            return;
        }
        node.confirmedPositions().ifPresent(positions -> {
            lastNanos = nowNanos;
            ByteBuffer entry = ByteBuffer.wrap(QuorumEntryCodec.encode(new QuorumEntry.Heartbeat(positions)));
            var _ = node.submit(entry, client, ++lastCall).exceptionally(failure -> {
                LOG.debug("Cannot write a heartbeat to the metadata log", failure);
                return null;
            });
        });
    }
}
