package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.ModelLog;
import io.millrace.replication.VirtualTime;
import io.millrace.replication.follower.SingleLogStore;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.LogAppend;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Broker 2 is elected while it still truncates its log as a follower of broker 1. */
class ElectionDuringTruncationTest {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");
    private static final FollowerFetch FETCH_FROM_OLD_END =
            new FollowerFetch(1, 7, new FollowerPosition(6, 0, 3, 3), true);

    private final VirtualTime time = new VirtualTime();
    private final ModelLog log = new ModelLog(ID, time, () -> 20);

    /** Otherwise records that the truncation removes could be committed. */
    @Test
    void ignoresFollowersUntilTruncationHasEnded() {
        ByteBuffer batch = TestBatches.batch(3, 1);
        RecordBatchFormat.assign(batch, 0, 0, 4);
        log.append(LogAppend.of(batch, 4, LogAppend.Origin.REPLICATION, _ -> {}));
        time.run(100);
        Partition partition =
                new Partition(ID, new SingleLogStore(log), new LeaderAndEpoch(2, image(1, 5)), TopicSettings.DEFAULTS);
        assertThat(partition.log()).isCompleted();

        var truncation = partition.truncate(5, open -> open.truncate(0));
        partition.update(image(2, 6), TopicSettings.DEFAULTS);

        assertThat(partition.fetched(FETCH_FROM_OLD_END, 0)).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        assertThat(partition.highWatermark().offset()).isZero();
        time.run(100);
        assertThat(truncation).isCompleted();
        assertThat(log.end().offset()).isZero();
        assertThat(partition.fetched(FETCH_FROM_OLD_END, 0)).isEqualTo(Errors.NONE);
    }

    private static PartitionImage image(int leader, int epoch) {
        return new PartitionImage(List.of(1, 2), List.of(1, 2), leader, epoch, epoch);
    }
}
