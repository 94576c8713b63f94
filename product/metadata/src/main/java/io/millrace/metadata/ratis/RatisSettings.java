package io.millrace.metadata.ratis;

import io.millrace.metadata.local.NodeIdentity;
import io.millrace.metadata.ratis.peer.PeerSettings;
import io.millrace.metadata.ratis.state.QuorumMember;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.Uuid;

/**
 * Settings of a broker as a member of the Raft group.
 *
 * @param metaDirectory the broker's {@code DATA/meta}
 * @param advertised HOST:PORT at which other brokers reach this one
 */
public record RatisSettings(
        Path metaDirectory,
        NodeIdentity identity,
        PeerSettings peers,
        String advertised,
        Timing timing,
        Limits limits) {

    /** Id of this broker as a member of the group. */
    public String self() {
        return peerId(identity);
    }

    public static String peerId(NodeIdentity identity) {
        return peerId(identity.brokerId(), identity.directoryId());
    }

    /** See {@link QuorumMember#peerId}. */
    public static String peerId(int brokerId, Uuid directoryId) {
        return QuorumMember.peerId(brokerId, directoryId);
    }

    static int brokerId(String peerId) {
        return Integer.parseInt(peerId.substring(0, peerId.indexOf('.')));
    }

    static Uuid directoryId(String peerId) {
        return Uuid.fromString(peerId.substring(peerId.indexOf('.') + 1));
    }

    /**
     * Timeouts and intervals.
     *
     * @param electionMin a follower that does not hear from the leader for between this and {@code electionMax} starts an election
     * @param firstElectionMin the same after startup
     * @param call timeout of a request to another peer
     * @param submit timeout of a command until it is applied here
     * @param heartbeat interval of {@link io.millrace.metadata.ratis.state.QuorumEntry.Heartbeat} entries
     * @param catchUp a new voter that makes no progress for this long is not added
     */
    public record Timing(
            Duration electionMin,
            Duration electionMax,
            Duration firstElectionMin,
            Duration firstElectionMax,
            Duration call,
            Duration submit,
            Duration heartbeat,
            Duration catchUp) {
        public static final Timing DEFAULTS = new Timing(
                Duration.ofMillis(1000),
                Duration.ofMillis(2000),
                Duration.ofMillis(150),
                Duration.ofMillis(300),
                Duration.ofSeconds(3),
                Duration.ofSeconds(30),
                Duration.ofSeconds(10),
                Duration.ofSeconds(30));

        /** The longest time that an observer's fetch waits for entries. */
        Duration fetchWait() {
            return electionMin;
        }
    }

    /**
     * Sizes and numbers.
     *
     * @param snapshotEntries number of entries after which a snapshot replaces them
     * @param keptEntries number of entries that are kept before a snapshot, for followers that lag slightly
     * @param segmentBytes size at which a new segment of the log starts
     * @param pendingCommands maximum number of this broker's pending commands
     * @param pendingBytes maximum size of this broker's pending commands
     */
    public record Limits(
            long snapshotEntries, long keptEntries, long segmentBytes, int pendingCommands, long pendingBytes) {
        public static final Limits DEFAULTS = new Limits(10_000, 1_000, 4 << 20, 10_000, 64 << 20);
    }
}
