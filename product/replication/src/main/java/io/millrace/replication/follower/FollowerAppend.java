package io.millrace.replication.follower;

import io.millrace.replication.follower.FollowerEffect.Append;
import io.millrace.replication.follower.FollowerEvent.AppendDurable;
import io.millrace.replication.follower.FollowerEvent.AppendFailed;
import io.millrace.replication.follower.FollowerEvent.AppendWritten;
import io.millrace.replication.partition.PartitionAppend;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Append of fetched batches to a follower's log, directly from the buffer that received them. */
final class FollowerAppend extends PartitionAppend {
    private final FollowerPartition follower;
    private final Append append;
    private final FetchResponseAppends appends;

    FollowerAppend(FollowerPartition follower, Append append, FetchResponseAppends appends) {
        super(append.batches(), Origin.REPLICATION, ACKS_LEADER, follower.leaderEpoch());
        this.follower = follower;
        this.append = append;
        this.appends = appends;
        appends.add();
    }

    @Override
    protected boolean fits(long logEndOffset) {
        return logEndOffset == append.offset();
    }

    @Override
    protected void bufferFree() {
        follower.handle(
                new AppendWritten(
                        append.leaderHighWatermark(), follower.log().end().offset()),
                appends);
        appends.written();
    }

    @Override
    protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
        follower.handle(error == Errors.NONE ? new AppendDurable() : new AppendFailed(error + ": " + message), appends);
        appends.completed();
    }
}
