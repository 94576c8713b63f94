package io.millrace.replication;

import io.millrace.remote.upload.LeaderLog;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionWatch;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Gives the uploads of tiered storage access to a partition that this broker leads. */
public final class UploadedReplica extends PartitionWatch implements LeaderLog {
    private final @Nullable Partition partition;
    private final int leaderEpoch;
    private final Runnable onChange;
    private final AtomicLong addedBytes = new AtomicLong();
    private volatile long watchedDeletion;

    /** @param partition null if a later image has already removed it */
    private UploadedReplica(@Nullable Partition partition, int leaderEpoch, Runnable onChange) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.onChange = onChange;
    }

    public static LeaderLog.Source of(Replicas replicas) {
        return (id, leaderEpoch, onChange) -> new UploadedReplica(find(replicas, id), leaderEpoch, onChange);
    }

    private static @Nullable Partition find(Replicas replicas, TopicIdPartition id) {
        TopicReplicas topic = replicas.topic(id.topicId());
        return topic == null ? null : topic.partition(id.partition());
    }

    @Override
    public CompletableFuture<PartitionLog> open() {
        return partition == null
                ? CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception())
                : partition.whenCompared().thenCompose(_ -> partition.logAfterTruncation());
    }

    @Override
    public Optional<Committed> watch() {
        if (partition == null || partition.check(leaderEpoch) != Errors.NONE) {
            return Optional.empty();
        }
        stop();
        addedBytes.set(0);
        watchedDeletion = deletedOffset();
        LogPosition lastStable = start(partition, FetchIsolation.TXN_COMMITTED, ENOUGH_BYTES);
        return Optional.of(new Committed(partition.highWatermark().offset(), lastStable.offset()));
    }

    /** A step into another segment counts as enough bytes, and no segment has as many. */
    @Override
    protected boolean changed(int bytes) {
        if (addedBytes.addAndGet(bytes) < ENOUGH_BYTES && (bytes > 0 || deletedOffset() == watchedDeletion)) {
            return true;
        }
        onChange.run();
        return false;
    }

    private long deletedOffset() {
        PartitionLog log = partition == null ? null : partition.logIfOpen();
        return log == null ? -1 : log.deletedOffset();
    }

    @Override
    public CompletableFuture<?> deleteBefore(PartitionLog log, long offset) {
        return partition == null || partition.check(leaderEpoch) != Errors.NONE
                ? CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception())
                : partition.advanceLogStart(offset);
    }

    @Override
    public void close() {
        stop();
    }
}
