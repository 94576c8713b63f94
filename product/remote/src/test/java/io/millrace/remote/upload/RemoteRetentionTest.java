package io.millrace.remote.upload;

import static io.millrace.remote.upload.TestCluster.BATCH_BYTES;
import static io.millrace.remote.upload.TestCluster.INTERVAL_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.LogStore.RetentionHold;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RemoteRetentionTest {
    private static Map<String, String> retentionBatches(int count) {
        return Map.of("retention.bytes", Integer.toString(count * BATCH_BYTES));
    }

    /** KAFKA-20732. */
    @Test
    void newLeaderCountsBytesThatAreLocalAndRemoteOnce() throws IOException {
        TestCluster cluster = new TestCluster(retentionBatches(17));
        cluster.produce(19);
        cluster.fenceFirst();
        cluster.awaitSweeps();
        cluster.assertRecords(cluster.pointer(), 0, 18);
        assertThat(cluster.second.log(0).logStartOffset()).isZero();

        cluster.produce(1);

        cluster.assertRecords(cluster.pointer(), 3, 18);
    }

    @Test
    void retentionByTimeDeletesRemoteSegmentsAndThenLocalOnes() throws IOException {
        TestCluster cluster = new TestCluster(Map.of("retention.ms", "1000000"));
        cluster.produce(6);
        cluster.loop.run(500_000);
        cluster.produce(4);
        cluster.loop.run(500_000 + INTERVAL_MS);
        cluster.assertRecords(cluster.pointer(), 6, 9);

        cluster.loop.run(500_000);
        cluster.awaitSweeps();
        assertThat(cluster.first.log(0).logStartOffset()).isEqualTo(10);
        assertThat(cluster.objects.keys()).isEmpty();

        cluster.produce(7);
        assertThat(cluster.pointer().startOffset()).isEqualTo(10);
        cluster.assertRecords(cluster.pointer(), 10, cluster.pointer().endOffset());
    }

    @Test
    void retentionBoundsTheLocalLogWhileTheStoreIsAway() throws IOException {
        TestCluster cluster = new TestCluster(retentionBatches(9));
        cluster.produce(7);
        cluster.faults.away(true);
        cluster.produce(23);
        cluster.loop.run(INTERVAL_MS);
        assertThat(cluster.first.log(0).logStartOffset()).isEqualTo(21);

        cluster.faults.away(false);
        cluster.awaitSweeps();
        cluster.assertRecords(cluster.pointer(), 21, 27);
        assertThat(cluster.unusedObjects()).isEmpty();
    }

    @Test
    void pointerFollowsDeleteRecordsIntoASegment() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(10);
        cluster.first.deleteRecords(0, 4);
        cluster.loop.run(1_000);
        assertThat(cluster.pointer().startOffset()).isEqualTo(4);

        cluster.awaitSweeps();
        cluster.assertRecords(cluster.pointer(), 3, 9);
        assertThat(cluster.objects.keys()).hasSize(5);
    }

    @Test
    void keepsTheRemoteRecordsIfTheLogStartHasRisenWithoutADeletion() {
        RemoteLog remote = new RemoteLog("m", 0, 70, 0, 700, 0, 1, 5, new RemoteLog.OldestSegment(70, 700, 5));
        assertThat(nextStep(remote, 0, 100)).isEqualTo(new UploadPlan.Gap(70, 100));
        assertThat(nextStep(remote, 0, 50)).isEqualTo(new UploadPlan.Wait());
        assertThat(nextStep(remote, 100, 100)).isEqualTo(new UploadPlan.Commit(List.of()));
    }

    private static UploadPlan.Step nextStep(RemoteLog remote, long deletedOffset, long logStartOffset) {
        return new UploadPlan(
                        remote,
                        deletedOffset,
                        logStartOffset,
                        List.of(new LocalSegment(100, 110, 100, 5, false)),
                        new LeaderLog.Committed(110, 110),
                        new TopicTiering(true, false, -1, -1, 0, -1),
                        new RetentionCheck.Limits(Long.MIN_VALUE, -1, RetentionHold.NOTHING),
                        10)
                .next(TestCluster.settings(Long.MAX_VALUE, 1), "");
    }
}
