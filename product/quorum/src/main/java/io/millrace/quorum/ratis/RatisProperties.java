package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * The configuration of Ratis. Everything else deliberately has its default. In particular {@code async-flush} and {@code unsafe-flush} stay off:
 * with them Ratis ignores failed flushes.
 */
final class RatisProperties {
    /** Largest encoded command. One that creates 10,000 partitions with their replicas is much smaller. */
    static final int MAX_COMMAND_BYTES = 4 << 20;

    private static final int APPEND_BYTES = MAX_COMMAND_BYTES + QuorumEntryCodec.MAX_SUBMISSION_OVERHEAD + 1024;
    private static final int FRAMING_BYTES = 8;
    private static final int PREALLOCATED_BYTES = 64 << 10;
    private static final int CACHED_SEGMENTS = 2;
    private static final int PENDING_BYTES = 64 << 20;
    private static final int SNAPSHOT_PART_BYTES = 1 << 20;
    /** After a long pause of the JVM the leader steps down. Ratis would also shut down, which turns one failure into two. */
    private static final Duration NEVER = Duration.ofDays(365);

    /** Doubles the timeout after four requests for votes, which are two elections among three voters. */
    private static final double VOTE_TIMEOUT_FACTOR = 1.2;

    /** A constant, so that a stand-alone broker can use it without loading Ratis. */
    static final String STORAGE = "ratis";

    private RatisProperties() {}

    static Path storage(Path metaDirectory) {
        return metaDirectory.resolve(STORAGE);
    }

    /** Directory of a cluster's Raft group. */
    static Path group(Path metaDirectory, Uuid cluster) {
        return storage(metaDirectory).resolve(RaftNode.group(cluster).getUuid().toString());
    }

    /** Directory of an observer's files. It is among those of Ratis, so that they are deleted or replaced together. */
    static Path observer(Path metaDirectory) {
        return storage(metaDirectory).resolve("observer");
    }

    /** Directory of the state machine in that of its group. The name is given by Ratis. */
    static Path snapshots(Path group) {
        return group.resolve("sm");
    }

    static RaftProperties of(RatisSettings settings) {
        RaftProperties properties = new RaftProperties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, PeerRpcType.class.getName());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(storage(settings.metaDirectory()).toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(
                properties, settings.metaDirectory().resolve("ratis-removed").toFile());
        RaftServerConfigKeys.setCloseThreshold(properties, duration(NEVER));
        RaftServerConfigKeys.setStagingTimeout(
                properties, duration(settings.timing().catchUp()));
        setTiming(properties, settings.timing());
        setLog(properties, settings.limits());
        setSnapshots(properties, settings.limits());
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(PENDING_BYTES));
        return properties;
    }

    private static void setTiming(RaftProperties properties, RatisSettings.Timing timing) {
        Rpc.setTimeoutMin(properties, duration(timing.electionMin()));
        Rpc.setTimeoutMax(properties, duration(timing.electionMax()));
        Rpc.setFirstElectionTimeoutMin(properties, duration(timing.firstElectionMin()));
        Rpc.setFirstElectionTimeoutMax(properties, duration(timing.firstElectionMax()));
        Rpc.setRequestTimeout(properties, duration(timing.call()));
        // Ratis skips an election if its timer was late by more than this. On a busy machine, that can go on for
        // minutes. The other brokers
        // refuse an unnecessary election anyway, because they still hear from the leader.
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, duration(NEVER));
        // a leader that has lost its majority may become a candidate as soon as others; the default is 10 s
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, duration(timing.electionMax()));
    }

    /**
     * Called for each request for a vote after startup. Ratis waits for votes only as long as the broker had waited for a leader, which is short
     * after startup, and ignores later ones. On a busy machine no leader was elected for a long time, although all peers had voted. So the timeout
     * increases with each request.
     */
    static void increaseVoteTimeout(RaftProperties properties) {
        TimeDuration increased = Rpc.firstElectionTimeoutMax(properties).multiply(VOTE_TIMEOUT_FACTOR);
        TimeDuration max = Rpc.timeoutMax(properties);
        Rpc.setFirstElectionTimeoutMax(properties, increased.compareTo(max) < 0 ? increased : max);
    }

    private static void setLog(RaftProperties properties, RatisSettings.Limits limits) {
        Log.setForceSyncNum(properties, QuorumSegmentReader.MAX_UNFLUSHED_ENTRIES);
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(limits.segmentBytes()));
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf(PREALLOCATED_BYTES));
        Log.setSegmentCacheNumMax(properties, CACHED_SEGMENTS);
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf(APPEND_BYTES + FRAMING_BYTES));
        Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(APPEND_BYTES));
        Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(SNAPSHOT_PART_BYTES));
        // followers learn the commit index from a heartbeat (see LogAppenders), not from another entry on every disk
        Log.setLogMetadataEnabled(properties, false);
        Log.setPurgeUptoSnapshotIndex(properties, true);
        Log.setPurgeGap(properties, 1);
        Log.setPurgePreservationLogNum(properties, limits.keptEntries());
    }

    private static void setSnapshots(RaftProperties properties, RatisSettings.Limits limits) {
        Snapshot.setAutoTriggerEnabled(properties, true);
        Snapshot.setAutoTriggerThreshold(properties, limits.snapshotEntries());
        Snapshot.setCreationGap(properties, 1);
    }

    private static TimeDuration duration(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
