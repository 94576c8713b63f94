package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.DirectIoConfig;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

/** Each test starts with durable records that the segment's file lacks. The model test adds random faults. */
class WriteBufferTest {
    private final List<String> appended = new ArrayList<>();
    private final SimStore sim;
    private final PartitionLog log;
    private final Path file;
    private long nowMs;

    WriteBufferTest() throws IOException {
        sim = new SimStore(1, () -> Instant.ofEpochMilli(nowMs), "/a/data");
        log = sim.log(0, LogConfig.DEFAULTS);
        file = SimStore.file(log, 0, SegmentName.LOG);
        appendBurst();
        assertThat(isBuffered(log)).isTrue();
        assertThat(log.durableEnd()).isEqualTo(log.end());
    }

    /** With a second log, the rounds use the journal. */
    private void appendBurst() {
        PartitionLog other = sim.log(1, LogConfig.DEFAULTS);
        for (int i = 0; i < 30; i++) {
            String value = "record " + appended.size();
            TestStore.queueDeferrable(other, value, _ -> {});
            TestStore.queueDeferrable(log, value, outcome -> {
                if (outcome instanceof AppendOutcome.Appended) {
                    appended.add(value);
                }
            });
            sim.runWorkers();
        }
    }

    private boolean isBuffered(PartitionLog target) {
        try (FileChannel channel = sim.disk().openToRead(SimStore.file(target, 0, SegmentName.LOG))) {
            return PreallocatedTail.writtenBytes(channel, 0) < target.end().position();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertHasAllRecords() {
        assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0)).isEqualTo(appended);
    }

    @Test
    void theJournalRestoresRecordsAfterAKill() throws IOException {
        sim.kill();
        assertHasAllRecords();
    }

    @Test
    void theJournalRestoresRecordsAfterAPowerFailure() throws IOException {
        sim.losePower();
        assertHasAllRecords();
    }

    @Test
    void theRecordsAreOnDiskBeforeTheJournalIsEmptied() throws IOException {
        var deleted = sim.store().delete(SimStore.partition(1));
        sim.runWorkers();
        assertThat(deleted).isCompleted();
        sim.losePower();
        assertHasAllRecords();
    }

    @Test
    void aStopWritesTheRecords() throws IOException {
        sim.restart();
        assertHasAllRecords();
    }

    @Test
    void aCheckpointShowsTheRecordsToOtherPrograms() {
        sim.store().checkpoint();
        sim.runWorkers();
        assertThat(isBuffered(log)).isFalse();
    }

    @Test
    void aReaderGetsAllRecordsAndEndsTheBufferingForAWhile() {
        assertHasAllRecords();
        appendBurst();
        assertThat(isBuffered(log)).isFalse();
        nowMs += DirectIoConfig.DEFAULTS.unreadMs();
        appendBurst();
        assertThat(isBuffered(log)).isTrue();
    }

    @Test
    void nothingIsBufferedWhileAReaderHasTheFile() {
        LogSlice slice = log.read(0, 1, log.end(), true);
        appendBurst();
        nowMs += DirectIoConfig.DEFAULTS.unreadMs();
        appendBurst();
        assertThat(isBuffered(log)).isFalse();
        slice.release();
        appendBurst();
        assertThat(isBuffered(log)).isTrue();
    }

    @Test
    void anAppendThatIsNeededAtOnceIsNotBuffered() {
        sim.append(log, Batches.batch(1, "for a follower"));
        assertThat(isBuffered(log)).isFalse();
    }

    @Test
    void nothingIsBufferedAtDurabilityMemory() throws IOException {
        log.reconfigure(TestConfigs.memory());
        appendBurst();
        sim.kill();
        assertHasAllRecords();
    }

    @Test
    void aWriteWithoutSpaceRejectsOnlyNewRecords() throws IOException {
        sim.disk().add(new SimFault(Set.of(SimOp.WRITE), file::equals, 1, "No space left on device", false));
        appendBurst();
        int accepted = appended.size();
        assertThat(accepted).isLessThan(60);
        sim.disk().repair();
        sim.store().tick();
        appendBurst();
        assertThat(appended).hasSize(accepted + 30);
        sim.restart();
        assertHasAllRecords();
    }

    @Test
    void aFailedWriteFailsTheReaderAndLosesNothing() throws IOException {
        sim.disk().add(SimFault.failing(Set.of(SimOp.WRITE), file::equals, 1));
        assertThatThrownBy(() -> TestStore.values(log, 0)).isInstanceOf(KafkaStorageException.class);
        sim.disk().repair();
        sim.restart();
        assertHasAllRecords();
    }

    @Test
    void theNumberOfBuffersIsLimited() {
        List<PartitionLog> logs = IntStream.range(0, WriteBufferPool.BUFFERS_PER_BROKER + 5)
                .mapToObj(number -> sim.log(number, LogConfig.DEFAULTS))
                .toList();
        for (int i = 0; i < 30; i++) {
            logs.forEach(each -> TestStore.queueDeferrable(each, "record", _ -> {}));
            sim.runWorkers();
        }
        assertThat(logs).filteredOn(this::isBuffered).hasSize(WriteBufferPool.BUFFERS_PER_BROKER);
    }
}
