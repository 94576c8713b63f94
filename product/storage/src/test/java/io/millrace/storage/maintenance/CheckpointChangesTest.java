package io.millrace.storage.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.log.Checkpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One log of many gets records. */
class CheckpointChangesTest {
    private static final int LOGS = 300;
    private static final Path CHECKPOINT = Path.of("/a/checkpoint");
    private static final Path CHANGES = Path.of("/a/checkpoint-changes");

    private final SimStore sim = new SimStore("/a");
    private List<PartitionLog> logs = List.of();

    CheckpointChangesTest() throws IOException {}

    @BeforeEach
    void writeAllEntries() throws IOException {
        sim.appendTo(sim.logs(LOGS, LogConfig.DEFAULTS), "first");
        sim.restart();
        logs = sim.logs(LOGS, LogConfig.DEFAULTS);
        appendAndCheckpoint();
        assertThat(sim.disk().exists(CHANGES)).isFalse();
    }

    @Test
    void writesOnlyTheEntryOfTheChangedLog() throws IOException {
        List<Path> changed = new ArrayList<>();
        sim.disk().onChange(changed::add);

        for (int i = 0; i < 20; i++) {
            appendAndCheckpoint();
        }

        assertThat(changed).doesNotContain(CHECKPOINT);
        assertThat(sim.disk().size(CHANGES)).isLessThan(200);
        assertThat(recoveryPoint()).isEqualTo(22);
    }

    @Test
    void wakesNoWriterOfAnIdleLog() {
        var _ = sim.workers().takeWakeUps("log-appender /a");

        sim.store().checkpoint();
        sim.store().tick();

        assertThat(sim.workers().takeWakeUps("log-appender /a")).isZero();
    }

    @Test
    void keepsTheLogStartFromTheChangesAfterPowerFailures() throws IOException {
        var advanced = logs.getFirst().advanceStart(1);
        sim.runWorkers();
        assertThat(advanced).isCompleted();
        assertThat(sim.disk().exists(CHANGES)).isTrue();

        sim.losePower();
        sim.appendTo(List.of(sim.log(1, LogConfig.DEFAULTS)), "other");
        sim.store().checkpoint();
        sim.runWorkers();
        sim.losePower();

        assertThat(sim.log(0, LogConfig.DEFAULTS).logStartOffset()).isEqualTo(1);
    }

    @Test
    void leavesAllEntriesInOneFileAtAStop() throws IOException {
        appendAndCheckpoint();

        sim.store().close();

        assertThat(sim.disk().exists(CHANGES)).isFalse();
        assertThat(recoveryPoint()).isEqualTo(3);
    }

    @Test
    void ignoresTheChangesOfAnEarlierCheckpoint() throws IOException {
        appendAndCheckpoint();
        byte[] earlier = sim.disk().contents().get(CHANGES);
        appendAndCheckpoint();
        sim.store().close();

        sim.disk().replace(CHANGES, Objects.requireNonNull(earlier));

        assertThat(recoveryPoint()).isEqualTo(4);
    }

    @Test
    void keepsAllRecordsIfTheChangesAreDamaged() throws IOException {
        appendAndCheckpoint();
        sim.disk().flipBit(CHANGES, 30, 0);

        sim.losePower();

        assertThat(sim.log(0, LogConfig.DEFAULTS).end().offset()).isEqualTo(3);
    }

    private void appendAndCheckpoint() {
        sim.appendTo(logs.subList(0, 1), "more");
        sim.store().checkpoint();
        sim.runWorkers();
    }

    private long recoveryPoint() throws IOException {
        return Checkpoint.read(sim.disk(), CHECKPOINT)
                .getOrDefault(SimStore.partition(0), Checkpoint.NOTHING_KNOWN)
                .recoveryPoint()
                .offset();
    }
}
