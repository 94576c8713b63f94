package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.segment.CleanedSegment;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs that have lost segments or their directory. Each segment has 8 offsets, and each leader epoch 6. */
class LostFilesTest {
    private static final LogConfig CONFIG = TestConfigs.segmentBytes(2048);
    private static final Path LOG = Path.of("/a/data/topics/t-0");
    private static final int END = 28;
    private static final Path CHECKPOINT = Path.of("/a/data/checkpoint");
    private static final TopicIdPartition SUCCESSOR =
            new TopicIdPartition(new Uuid(-2, -2), Replica.ID.topicPartition());

    private final Replica replica = new Replica(1, CONFIG);
    private final Replica intact = new Replica(2, CONFIG);
    private final SimStore sim = replica.sim();

    LostFilesTest() throws IOException {
        fill(replica, END);
        fill(intact, END);
        sim.restart();
    }

    private static void fill(Replica target, int end) {
        for (int i = (int) target.log().end().offset(); i < end; i++) {
            target.append(Batches.sized(i, 257), i / 6);
        }
    }

    private void loseSegments(long... baseOffsets) throws IOException {
        for (long base : baseOffsets) {
            for (String suffix : CleanedSegment.SUFFIXES) {
                sim.disk().delete(SegmentName.path(LOG, base, suffix));
            }
        }
    }

    private void loseDirectory() throws IOException {
        deleteDirectory();
        sim.kill();
    }

    private void deleteDirectory() throws IOException {
        for (String name : sim.disk().list(LOG)) {
            sim.disk().delete(LOG.resolve(name));
        }
        sim.disk().delete(LOG);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheLogStartIfTheFirstSegmentIsLostBeforeTheFirstCheckpoint(boolean isFull) throws IOException {
        Replica young = new Replica(3, CONFIG);
        fill(young, END);
        young.sim().kill();
        young.sim().disk().lose(SegmentName.path(LOG, 0, SegmentName.LOG));
        if (isFull) {
            young.sim().disk().capacity("a", 0);
            assertThat(young.sim().store().open(Replica.ID, CONFIG)).isCompletedExceptionally();
            young.sim().kill();
        }

        assertThat(young.log().logStartOffset()).isZero();
        young.sim().kill();
        assertThat(young.damage()).containsExactly("0-7");
        young.repairFrom(intact);
        assertThat(young.bytes()).isEqualTo(intact.bytes());
    }

    @Test
    void keepsTheLostEndUntilTheLogHasReachedIt() throws IOException {
        loseDirectory();
        assertThat(replica.log().end().offset()).isZero();
        fill(replica, 12);
        replica.await(replica.log().truncate(10));
        replica.checkpoint();
        sim.losePower();
        assertThat(replica.log().lostEndOffset()).isEqualTo(END);

        fill(replica, END);
        assertThat(replica.log().lostEndOffset()).isEqualTo(-1);
        replica.await(replica.log().truncate(10));
        sim.losePower();
        assertThat(replica.log().lostEndOffset()).isEqualTo(-1);
    }

    @Test
    void missesNothingAfterATruncationWithinAGapOfTheLeader() throws IOException {
        ByteBuffer afterGap = Batches.sized(END, 257);
        RecordBatchFormat.assign(afterGap, 0, END + 5, 9);
        sim.append(replica.log(), afterGap, Origin.REPLICATION);
        replica.await(replica.log().truncate(END + 3));
        replica.append(Batches.sized(END, 257), 10);
        replica.checkpoint();
        sim.disk().delete(LOG.resolve(SealedSegments.FILE));
        sim.kill();

        assertThat(replica.log().end().offset()).isEqualTo(END + 4);
        assertThat(replica.log().damage()).isEmpty();
    }

    @Test
    void forgetsTheLostEndDurably() throws IOException {
        loseSegments(24);
        replica.await(replica.log().forgetLostEnd().thenApply(_ -> END));
        sim.losePower();

        assertThat(replica.log().lostEndOffset()).isEqualTo(-1);
        assertThat(replica.log().end().offset()).isEqualTo(24);
    }

    @Test
    void repairsASkippedEndFromAnotherReplica() throws IOException {
        loseDirectory();
        assertThat(replica.await(replica.log().skipLostEnd()).offset()).isEqualTo(END);
        assertThat(sim.store().checks().damage()).containsKey(Replica.ID);
        assertThat(replica.log().epochAt(13)).contains(2);

        replica.repairFrom(intact);

        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }

    @Test
    void skipsAnEndThatOnlyAnotherReplicaHasShown() throws IOException {
        replica.await(replica.log().raiseLostEnd(END + 5).thenApply(_ -> END));

        assertThat(replica.await(replica.log().skipLostEnd()).offset()).isEqualTo(END + 5);
        assertThat(replica.await(sim.store().repairs().giveUp(Replica.ID, END, END + 4, false))
                        .replaced())
                .containsExactly(new LogRepairs.Offsets(END, END + 4));
        assertThat(replica.log().damage()).isEmpty();
    }

    @Test
    void namesTheLostOffsetsAfterACrashAtAnyStep() throws IOException {
        boolean crashed = true;
        for (int change = 1; crashed; change++) {
            crashed = new LostFilesTest().skipsAndGivesUp(change);
        }
    }

    private boolean skipsAndGivesUp(int crashAt) throws IOException {
        loseSegments(16, 24);
        sim.disk().syncDirectory(LOG);
        sim.disk().crashAtChange(crashAt);
        try {
            var _ = sim.store().open(Replica.ID, CONFIG).thenCompose(PartitionLog::skipLostEnd);
            sim.runWorkers();
        } catch (SimulatedCrash e) {
            assertThat(sim.disk().hasCrashed()).isTrue();
        }
        boolean crashed = sim.disk().hasCrashed();
        sim.losePower();
        replica.await(replica.log().skipLostEnd());
        assertThat(replica.damage()).as("crash at change %d", crashAt).containsExactly("16-27");
        replica.giveUp(16, 27);
        sim.restart();
        assertThat(replica.damage()).isEmpty();
        assertThat(Batches.values(replica.bytes())).hasSize(16);
        assertThat(replica.log().end().offset()).isEqualTo(END);
        return crashed;
    }

    @Test
    void losesNothingWhenALogIsDeletedAndCreatedAgain() throws IOException {
        loseDirectory();
        replica.await(sim.store().delete(Replica.ID).thenApply(_ -> END));
        sim.losePower();

        assertThat(replica.log().lostEndOffset()).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"0,true", "8,true", "0,false", "8,false"})
    void repairsASegmentThatIsLostWithItsIndexes(long base, boolean isListed) throws IOException {
        loseSegments(base);
        if (!isListed) {
            sim.disk().delete(LOG.resolve(SealedSegments.FILE));
        }
        replica.checkpoint();
        sim.restart();

        assertThat(replica.log().deletedOffset()).isZero();
        assertThat(replica.log().damage())
                .containsExactly(new LogDamage(base, 0, 62, base, base + 7, LogDamage.Cause.MISSING));
        replica.repairFrom(intact);
        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 8, 24})
    void repairsASegmentThatVanishesWhileTheLogIsOpen(long base) throws IOException {
        PartitionLog log = replica.log();
        loseSegments(base);

        assertThatThrownBy(() -> log.read(base, 1, log.end(), true)).isInstanceOf(KafkaStorageException.class);
        sim.runWorkers();

        assertThat(log.damage()).extracting(LogDamage::firstOffset).containsExactly(base);
        replica.repairFrom(intact);
        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }

    @Test
    void repairsADirectoryThatVanishesWhileTheLogIsOpen() throws IOException {
        replica.log();
        deleteDirectory();

        replica.repairFrom(intact);

        assertThat(replica.log().deletedOffset()).isZero();
        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }

    @Test
    void keepsTheDirectoryOfAnotherTopicAsideInsteadOfServingIt() throws IOException {
        PartitionMetadata.replace(sim.disk(), LOG, SUCCESSOR.topicId());

        assertThat(replica.log().end().offset()).isZero();
        assertThat(replica.log().lostEndOffset()).isEqualTo(END);
        assertSuccessorIsKept();
    }

    @Test
    void keepsTheDirectoryOfAnotherTopicAsideInsteadOfDeletingIt() throws IOException {
        PartitionMetadata.replace(sim.disk(), LOG, SUCCESSOR.topicId());

        replica.await(sim.store().delete(Replica.ID).thenApply(_ -> END));

        assertSuccessorIsKept();
    }

    private void assertSuccessorIsKept() throws IOException {
        Path kept = Path.of("/a/data/returned", SUCCESSOR.topicId().toString(), "t-0");
        assertThat(sim.disk().size(SegmentName.path(kept, 0, SegmentName.LOG))).isPositive();
        assertThat(sim.store().kept().returned()).containsExactly(kept);
    }

    @Test
    void ignoresTheEntryOfAnEarlierTopicInACheckpointWithoutGeneration() throws IOException {
        ByteBuffer header = CheckedFile.readAll(sim.disk(), CHECKPOINT);
        var format = new CheckedFile(header.getInt(), header.getShort());
        ByteBuffer older = format.read(sim.disk(), CHECKPOINT).orElseThrow();
        sim.append(sim.log(SUCCESSOR, CONFIG), Batches.batch(1, "new"));
        sim.restart();
        format.write(sim.disk(), CHECKPOINT, older.putLong(older.limit() - Long.BYTES, 0));
        sim.kill();

        assertThat(TestStore.values(sim.log(SUCCESSOR, CONFIG), 0)).containsExactly("new");
    }

    @Test
    void ignoresACheckpointOfAnEarlierTopicWithTheSameName() throws IOException {
        Path checkpoint = Path.of("/a/data/checkpoint");
        ByteBuffer older = CheckedFile.readAll(sim.disk(), checkpoint);
        var successor = new TopicIdPartition(new Uuid(2, 2), Replica.ID.topicPartition());
        sim.append(sim.log(successor, CONFIG), Batches.batch(1, "new"));
        sim.restart();
        CheckedFile.replace(sim.disk(), checkpoint, older);
        sim.kill();

        assertThat(TestStore.values(sim.log(successor, CONFIG), 0)).containsExactly("new");
    }

    @Test
    void keepsTheDirectoryOfAnotherTopicAsideInsteadOfRenamingIt() throws IOException {
        PartitionMetadata.replace(sim.disk(), LOG, SUCCESSOR.topicId());
        replica.await(sim.store()
                .kept()
                .rename(Replica.ID, KeptTopicName.of(Replica.ID.topicId(), 0))
                .thenApply(_ -> END));
        assertSuccessorIsKept();
    }

    @Test
    void servesARecreatedTopicAlthoughCheckpointAndGenerationAreOutdated() throws IOException {
        ByteBuffer older = CheckedFile.readAll(sim.disk(), CHECKPOINT);
        TopicIdPartition deleted = KeptTopicName.of(Replica.ID.topicId(), 0);
        replica.await(sim.store().kept().rename(Replica.ID, deleted).thenApply(_ -> END));
        sim.append(sim.log(SUCCESSOR, CONFIG), Batches.batch(1, "new"));
        sim.restart(store -> store.withConfigs(log -> Optional.of(CONFIG).filter(_ -> log.equals(SUCCESSOR))));
        CheckedFile.replace(sim.disk(), CHECKPOINT, older);
        sim.disk().delete(CHECKPOINT.resolveSibling("checkpoint-generation"));
        sim.kill();

        assertThat(TestStore.values(sim.log(SUCCESSOR, CONFIG), 0)).containsExactly("new");
        assertThat(sim.log(deleted, CONFIG).end().offset()).isEqualTo(END);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void findsALostSegmentWithoutAReader(boolean isOpen) throws IOException {
        replica.await(sim.store().checks().findLostFiles());
        assertThat(sim.store().opened(Replica.ID)).isEmpty();
        if (isOpen) {
            replica.log();
        }
        loseSegments(8);

        assertThat(replica.await(sim.store().checks().findLostFiles())).isEmpty();
        assertThat(sim.store().checks().damage()).containsKey(Replica.ID);
    }

    @Test
    void findsALostDirectoryWithoutAReader() throws IOException {
        loseDirectory();
        assertThat(replica.await(sim.store().checks().findLostFiles())).containsExactly(Replica.ID);
    }

    @Test
    void takesTheLogDirectoryOfflineIfAWriteLacksItsFilesAndRepairsAfterARestart() throws IOException {
        PartitionLog log = replica.log();
        deleteDirectory();

        assertThat(sim.append(log, Batches.batch(1, "new"))).isNotInstanceOf(AppendOutcome.Appended.class);
        assertThat(sim.store().isOffline(Replica.ID)).isTrue();

        sim.restart();
        replica.await(replica.log().skipLostEnd());
        replica.repairFrom(intact);
        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }
}
