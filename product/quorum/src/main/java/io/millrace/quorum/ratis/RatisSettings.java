package io.millrace.quorum.ratis;

import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.peer.PeerSettings;
import io.millrace.quorum.ratis.state.QuorumMember;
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

    RatisSettings withTiming(Timing other) {
        return new RatisSettings(metaDirectory, identity, peers, advertised, other, limits);
    }

    public static int brokerId(String peerId) {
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
     * @param heartbeat interval of {@link io.millrace.quorum.ratis.state.QuorumEntry.Heartbeat} entries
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
        /** Ratis needs the multiplied timeouts as an int. */
        private static final long MAX_ELECTION_MS = 3_600_000;

        public static final Timing DEFAULTS = new Timing(
                Duration.ofMillis(1000),
                Duration.ofMillis(2000),
                Duration.ofMillis(150),
                Duration.ofMillis(300),
                Duration.ofSeconds(3),
                Duration.ofSeconds(30),
                Duration.ofSeconds(10),
                Duration.ofSeconds(30));

        /** The defaults, raised to Kafka's controller.quorum.election.timeout.ms, fetch.timeout.ms and request.timeout.ms. */
        public static Timing of(long electionMs, long fetchMs, long requestMs) {
            Duration min = Duration.ofMillis(
                    Math.clamp(Math.max(electionMs, fetchMs / 2), DEFAULTS.electionMin.toMillis(), MAX_ELECTION_MS));
            Duration call = Duration.ofMillis(Math.max(requestMs, Math.max(min.toMillis(), DEFAULTS.call.toMillis())));
            return new Timing(
                    min,
                    min.multipliedBy(2),
                    DEFAULTS.firstElectionMin,
                    DEFAULTS.firstElectionMax,
                    call,
                    DEFAULTS.submit,
                    DEFAULTS.heartbeat,
                    DEFAULTS.catchUp);
        }

        /** Multiplies the timeouts of elections and requests. The first election then needs as long as any other. */
        Timing multipliedBy(int factor) {
            Duration min = electionMin.multipliedBy(factor);
            Duration max = electionMax.multipliedBy(factor);
            return factor == 1
                    ? this
                    : new Timing(min, max, min, max, call.multipliedBy(factor), submit, heartbeat, catchUp);
        }

        /** The longest silence that every peer tolerates, also one whose timeouts have not been raised. */
        Duration toleratedSilence() {
            return electionMin.compareTo(DEFAULTS.electionMin) < 0 ? electionMin : DEFAULTS.electionMin;
        }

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
