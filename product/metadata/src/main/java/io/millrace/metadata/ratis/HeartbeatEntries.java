package io.millrace.metadata.ratis;

import io.millrace.metadata.ratis.state.QuorumEntry;
import io.millrace.metadata.ratis.state.QuorumEntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.ratis.protocol.ClientId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes {@link QuorumEntry.Heartbeat} entries while this broker is the leader. Used by the timer's thread only. */
final class HeartbeatEntries {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatEntries.class);

    private final RaftNode node;
    private final long intervalNanos;
    private final ClientId client = ClientId.randomId();
    private long lastCall;
    private long lastNanos = System.nanoTime();

    HeartbeatEntries(RaftNode node, Duration interval) {
        this.node = node;
        intervalNanos = interval.toNanos();
    }

    void tick(long nowNanos) {
        if (nowNanos - lastNanos < intervalNanos || !node.isLeader()) {
            return;
        }
        lastNanos = nowNanos;
        try {
            QuorumEntry heartbeat = new QuorumEntry.Heartbeat(node.confirmedPositions());
            ByteBuffer entry = ByteBuffer.wrap(QuorumEntryCodec.encode(heartbeat));
            var _ = node.submit(entry, client, ++lastCall).exceptionally(failure -> {
                LOG.debug("Cannot write a heartbeat to the metadata log", failure);
                return null;
            });
        } catch (IOException e) {
            LOG.debug("Cannot write a heartbeat to the metadata log", e);
        }
    }
}
