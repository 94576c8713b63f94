package io.millrace.quorum.ratis;

import io.millrace.metadata.ClusterImage;
import io.millrace.quorum.ratis.observer.ObserverLog;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import io.millrace.quorum.ratis.state.QuorumLogState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Reads the metadata of a cluster member from its files, without Ratis. All entries count as committed. Changes nothing. */
public final class StoredQuorum {
    private StoredQuorum() {}

    /** Returns the last image in the files, or an earlier one that has reached this feature level. */
    public static ClusterImage readUpToLevel(Path metaDirectory, Uuid cluster, int level) throws IOException {
        Path group = RatisProperties.group(metaDirectory, cluster);
        return read(metaDirectory, group, image -> image.featureLevel() >= level)
                .image();
    }

    /** Keeps other processes from changing the files, until the result is closed. */
    public static Closeable lock(Path metaDirectory) throws IOException {
        return QuorumLogRecovery.lock(metaDirectory);
    }

    /**
     * A broker that has been both voter and observer has two logs. As in an election, the later term counts, and then the longer log.
     *
     * @param isEnough ends the replay early
     */
    static AppliedState read(Path metaDirectory, Path group, Predicate<ClusterImage> isEnough) throws IOException {
        AppliedState observed = ObserverLog.read(RatisProperties.observer(metaDirectory));
        return isEnough.test(observed.image())
                ? observed
                : Collections.max(
                        List.of(replay(group, isEnough), observed),
                        Comparator.comparingLong(AppliedState::term).thenComparingLong(AppliedState::index));
    }

    /** Applies the entries after the newest snapshot. */
    private static AppliedState replay(Path group, Predicate<ClusterImage> isEnough) throws IOException {
        AppliedState applied = SnapshotFiles.readNewest(RatisProperties.snapshots(group));
        List<QuorumSegmentFile> segments = isEnough.test(applied.image()) ? List.of() : QuorumSegmentFile.list(group);
        for (QuorumSegmentFile segment : segments) {
            for (LogEntryProto entry : new QuorumSegmentReader(segment, segment.equals(segments.getLast())).rest()) {
                if (entry.getIndex() > applied.index() && entry.hasStateMachineLogEntry()) {
                    applied = apply(applied.state(), entry);
                }
                if (isEnough.test(applied.image())) {
                    return applied;
                }
            }
        }
        return applied;
    }

    private static AppliedState apply(QuorumLogState state, LogEntryProto entry) {
        byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
        QuorumLogState after =
                state.apply(QuorumEntryCodec.decode(bytes), entry.getTerm()).after();
        return new AppliedState(after, entry.getTerm(), entry.getIndex());
    }
}
