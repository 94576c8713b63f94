package io.millrace.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.storage.LogStore.RetentionHold;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredTopicHoldTest {
    private long nowNanos;

    @Test
    void delaysRetentionAfterEachRestoreAndOnlyThen(@TempDir Path directory) throws IOException {
        try (var cluster = TestCluster.start(directory)) {
            RetentionHold hold =
                    new RestoredTopicHold(cluster.metadata::image, () -> nowNanos).before(RetentionHold.NONE);
            Uuid id = cluster.create("orders", 1);
            var partition = new TopicIdPartition(id, 0, "orders");
            assertThat(hold.heldFrom(partition)).isCompletedWithValue(RetentionHold.NOTHING);

            for (long deletedMs = 1; deletedMs <= 2; deletedMs++) {
                cluster.apply(new KeepDeletedTopic(id, deletedMs, Long.MAX_VALUE));
                cluster.apply(new RestoreTopic(id, "orders", Uuid.randomUuid()));

                assertThat(hold.heldFrom(partition)).isCompletedWithValue(0L);
                nowNanos += RestoredTopicHold.DELAY.toNanos() - 1;
                assertThat(hold.heldFrom(partition)).isCompletedWithValue(0L);
                nowNanos++;
                assertThat(hold.heldFrom(partition)).isCompletedWithValue(RetentionHold.NOTHING);
            }
        }
    }
}
