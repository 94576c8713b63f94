package io.millrace.remote.upload;

import static io.millrace.remote.upload.TestCluster.BATCH_BYTES;
import static io.millrace.remote.upload.TestCluster.DELETE_DELAY_MS;
import static io.millrace.remote.upload.TestCluster.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.ExpireDeletedTopics;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.store.FaultyObjectStore.Fault;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class SweepTest {
    @Test
    void readerOfAReplacedPointerHasTheDeleteDelay() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(7);
        cluster.awaitSweeps();
        RemoteLog old = cluster.pointer();
        cluster.first.deleteRecords(0, 7);

        cluster.loop.run(DELETE_DELAY_MS - 1);
        cluster.assertRecords(old, 0, 6);
        cluster.awaitSweeps();
        assertThat(cluster.objects.keys()).isEmpty();
    }

    @Test
    void keepsEveryPointerSinceTheOldestRestorePoint() throws IOException {
        TestCluster cluster = new TestCluster(Map.of("retention.bytes", Integer.toString(6 * BATCH_BYTES)));
        cluster.produce(7);
        RemoteLog oldest = cluster.pointer();
        cluster.keepRestorePointsFromNow();
        cluster.produce(6);
        RemoteLog later = cluster.pointer();
        cluster.produce(9);
        cluster.metadata.apply(new DeleteTopic(TOPIC_ID));

        cluster.awaitSweeps();
        cluster.assertRecords(oldest, 0, 6);
        cluster.assertRecords(later, 6, 12);

        cluster.keepRestorePointsFromNow();
        cluster.awaitSweeps();
        assertThat(cluster.objects.keys()).isEmpty();
    }

    @Test
    void deletesExpiredSegmentsWhenTheirRestorePointIsGone() throws IOException {
        TestCluster cluster = new TestCluster(Map.of("retention.bytes", Integer.toString(6 * BATCH_BYTES)));
        cluster.produce(7);
        RemoteLog old = cluster.pointer();
        cluster.keepRestorePointsFromNow();
        cluster.produce(9);
        cluster.awaitSweeps();
        cluster.assertRecords(old, 0, 6);

        cluster.keepRestorePointsFromNow();
        cluster.awaitSweeps();
        assertThat(cluster.unusedObjects()).isEmpty();
    }

    @Test
    void keepsADeletedTopicUntilItCannotBeRestoredEvenUnderAnotherId() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(7);
        RemoteLog pointer = cluster.pointer();
        Uuid renamed = new Uuid(5, 5);
        cluster.metadata.apply(new KeepDeletedTopic(TOPIC_ID, 1, Long.MAX_VALUE));
        cluster.awaitSweeps();
        cluster.metadata.apply(new RestoreTopic(TOPIC_ID, "renamed", renamed));
        cluster.metadata.apply(new KeepDeletedTopic(renamed, 2, Long.MAX_VALUE));
        cluster.awaitSweeps();
        assertThat(cluster.metadata.image().remote().log(renamed, 0)).contains(pointer);
        cluster.assertRecords(pointer, 0, 6);

        cluster.metadata.apply(new ExpireDeletedTopics(2));
        cluster.awaitSweeps();
        assertThat(cluster.objects.keys()).isEmpty();
    }

    @Test
    void deletesATopicThatWasDeletedWhileItsBrokersWereDownAndLeavesOtherObjects() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(40);
        String note = cluster.pointer().manifest() + ".copy";
        cluster.objects.put(note, new byte[1]);
        cluster.first.kill();
        cluster.second.kill();
        cluster.metadata.apply(new DeleteTopic(TOPIC_ID));
        cluster.fenceFirst();
        cluster.awaitSweeps();

        cluster.second.restart();
        cluster.awaitSweeps();

        assertThat(cluster.objects.keys()).containsExactly(note);
        assertThat(cluster.metadata.image().remote().discarded()).isEmpty();
    }

    @Test
    void turningTieringOffAndOnAgainDeletesOnlyTheOldObjects() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(7);
        List<String> old = cluster.objects.keys();
        cluster.configure(Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        assertThat(cluster.pointer()).isEqualTo(RemoteLog.NONE);
        cluster.configure(Map.of("remote.storage.enable", "true"));
        cluster.produce(3);
        cluster.awaitSweeps();

        assertThat(cluster.objects.keys()).doesNotContainAnyElementsOf(old);
        cluster.assertRecords(cluster.pointer(), 0, 9);
    }

    @Test
    void restoredClusterCountsInheritedBytesAndNeverDeletesThem() throws IOException {
        TestCluster old = new TestCluster(Map.of());
        old.produce(7);
        List<String> inherited = old.objects.keys();
        TestCluster restored = new TestCluster(old.objects, new Uuid(8, 8), 1, Map.of());
        restored.metadata.apply(new InheritRemoteLogs(List.of(new InheritedLog(TOPIC_ID, 0, old.pointer()))));
        restored.produce(13);
        restored.assertRecords(restored.pointer(), 0, 12);
        assertThat(restored.pointer().inheritedBytes()).isEqualTo(6L * BATCH_BYTES);

        restored.first.deleteRecords(0, 4);
        restored.awaitSweeps();
        assertThat(restored.pointer().inheritedBytes()).isEqualTo(3L * BATCH_BYTES);
        restored.first.deleteRecords(0, 9);
        restored.awaitSweeps();
        assertThat(restored.pointer().inheritedBytes()).isZero();

        restored.metadata.apply(new DeleteTopic(TOPIC_ID));
        restored.awaitSweeps();
        assertThat(old.objects.keys()).isEqualTo(inherited);
    }

    @Test
    void restoredClusterKeepsItsRecordsWhenTheOriginalReplacesItsManifest() throws IOException {
        TestCluster original = new TestCluster(Map.of());
        original.produce(211);
        RemoteLog inherited = original.pointer();
        TestCluster copy =
                new TestCluster(original.objects, new Uuid(8, 8), 1, Map.of("remote.log.copy.disable", "true"));
        copy.metadata.apply(new InheritRemoteLogs(List.of(new InheritedLog(TOPIC_ID, 0, inherited))));
        copy.awaitSweeps();

        original.produce(210);
        original.awaitSweeps();

        assertThat(original.objects.keys()).doesNotContain(inherited.manifest());
        copy.assertRecords(copy.pointer(), 0, 210);
    }

    @Test
    void deletesNothingWhileTheStoreHasAnUnknownRestorePoint() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        String root = new PointKeys(cluster.metadata.image().clusterId()).root(2);
        cluster.objects.put(root, new byte[1]);
        cluster.produce(7);
        List<String> all = cluster.objects.keys();

        cluster.first.deleteRecords(0, 7);
        cluster.awaitSweeps();
        cluster.metadata.apply(new DeleteTopic(TOPIC_ID));
        cluster.awaitSweeps();
        assertThat(cluster.objects.keys()).isEqualTo(all);
        assertThat(Objects.requireNonNull(cluster.first.status().lastFailure()).message())
                .contains("remote.storage.discard.history=");

        cluster.objects.delete(List.of(root));
        cluster.awaitSweeps();
        assertThat(cluster.objects.keys()).isEmpty();
    }

    @Test
    void lossOfAReplacedManifestDoesNotStopLaterSweeps() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(4);
        String replaced = cluster.pointer().manifest();
        cluster.produce(6);
        cluster.objects.delete(List.of(replaced));
        cluster.first.deleteRecords(0, 3);
        cluster.awaitSweeps();
        assertThat(cluster.unusedObjects()).as("without restore points").isNotEmpty();

        cluster.keepRestorePointsFromNow();
        long number = cluster.metadata.image().version();
        cluster.metadata.apply(new MetadataCommand.KeepRestorePoints(number, List.of(new KeptPoint(number, 0, true))));
        cluster.awaitSweeps();

        assertThat(cluster.unusedObjects()).isEmpty();
        cluster.assertRecords(cluster.pointer(), 3, 9);
    }

    @Test
    void manifestThatTheStoreMissesOnceLeavesNoGarbage() throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(4);
        cluster.awaitSweeps();
        cluster.produce(6);
        cluster.produce(6);
        cluster.keepRestorePointsFromNow();
        long number = cluster.metadata.image().version();
        cluster.metadata.apply(new MetadataCommand.KeepRestorePoints(number, List.of(new KeptPoint(number, 0, true))));
        cluster.faults.failOnce(Fault.MISSING_OBJECT);

        cluster.awaitSweeps();
        cluster.awaitSweeps();

        assertThat(cluster.faults.count(Fault.MISSING_OBJECT)).isOne();
        assertThat(cluster.first.status().lastFailure()).isNull();
        assertThat(cluster.unusedObjects()).isEmpty();
    }

    @Test
    void clusterOnCopiedDataDirectoriesDeletesNothingOnceTheOriginalIsAhead() throws IOException {
        TestCluster original = new TestCluster(Map.of());
        TestCluster copy = new TestCluster(original.objects, new Uuid(9, 9), 1, Map.of());
        copy.produce(4);
        for (int i = 0; i < 5; i++) {
            original.produce(4);
        }
        List<String> all = original.objects.keys();

        copy.awaitSweeps();
        assertThat(Objects.requireNonNull(copy.first.status().lastFailure()).message())
                .contains("copied data directories");
        copy.metadata.apply(new DeleteTopic(TOPIC_ID));
        copy.awaitSweeps();

        assertThat(original.objects.keys()).isEqualTo(all);
    }

    @Test
    void keepsUploadsThatOlderMetadataLacksUntilTheirOffsetsAreDeleted() throws IOException {
        TestCluster lost = new TestCluster(Map.of());
        lost.produce(10);
        TestCluster older = new TestCluster(lost.objects, new Uuid(9, 9), 1, Map.of());
        older.loop.run(5_000);
        older.first.restart(); // with other random names
        for (int i = 0; i < 5; i++) {
            older.configure(Map.of("segment.ms", "100000" + i));
        }

        for (int records : List.of(4, 9)) {
            older.produce(records);
            older.awaitSweeps();
            lost.assertRecords(lost.pointer(), 0, 9);
        }

        older.first.deleteRecords(0, 9);
        older.awaitSweeps();
        assertThat(older.unusedObjects()).isEmpty();
    }

    @Test
    void idleClusterMakesNoRequestsAlsoAfterARestart() throws IOException {
        TestCluster cluster = new TestCluster(Map.of("retention.ms", "1000000000"));
        cluster.produce(10);
        cluster.produce(10);
        cluster.awaitSweeps();
        cluster.first.store.requests().clear();
        long version = cluster.metadata.image().version();

        cluster.first.restart();
        cluster.awaitSweeps();

        assertThat(cluster.first.store.requests()).isEmpty();
        assertThat(cluster.metadata.image().version()).isEqualTo(version);
    }

    @Test
    void requestsDoNotGrowWithTheHistory() throws IOException {
        assertThat(requestsOfOneStepAfter(600)).isEqualTo(requestsOfOneStepAfter(70));
    }

    private static int requestsOfOneStepAfter(int segments) throws IOException {
        TestCluster cluster = new TestCluster(Map.of());
        cluster.produce(3 * segments + 1);
        cluster.awaitSweeps();
        cluster.first.store.requests().clear();
        cluster.first.deleteRecords(0, 3);
        cluster.produce(3);
        cluster.awaitSweeps();
        assertThat(cluster.unusedObjects()).isEmpty();
        return cluster.first.store.requests().size();
    }
}
