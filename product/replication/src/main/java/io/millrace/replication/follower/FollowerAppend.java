package io.millrace.replication.follower;

import io.millrace.replication.partition.PartitionAppend;
import io.millrace.storage.LogAppend.Origin;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Append of fetched batches to a follower's log, directly from the buffer that received them. */
final class FollowerAppend extends PartitionAppend {
    private final FollowerPartition follower;
    private final FetchResponseAppends appends;
    private final long fetchOffset;
    private final long highWatermark;

    /**
     * @param fetchOffset offset at which the log must end
     * @param highWatermark the leader's, from the same response
     */
    FollowerAppend(
            FollowerPartition follower,
            ByteBuffer batches,
            long fetchOffset,
            long highWatermark,
            FetchResponseAppends appends) {
        super(batches, Origin.REPLICATION, ACKS_LEADER, follower.leaderEpoch());
        this.follower = follower;
        this.appends = appends;
        this.fetchOffset = fetchOffset;
        this.highWatermark = highWatermark;
        appends.add();
    }

    @Override
    protected boolean fits(long logEndOffset) {
        return logEndOffset == fetchOffset;
    }

    @Override
    protected void bufferFree() {
        follower.written(highWatermark, appends);
        appends.written();
    }

    @Override
    protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
        follower.completed(error, message);
        appends.completed();
    }
}
