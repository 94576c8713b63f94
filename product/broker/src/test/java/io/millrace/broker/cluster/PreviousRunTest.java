package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.quorum.local.CleanShutdownFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreviousRunTest {
    private static final Uuid BOOT = new Uuid(1, 1);
    private static final Uuid OTHER_BOOT = new Uuid(2, 2);

    private static DataLoss loss(Uuid previousBoot, boolean stopped, Uuid boot, boolean durable) {
        return PreviousRun.loss(
                Optional.of(new CleanShutdownFile(Uuid.randomUuid(), previousBoot, stopped)), boot, durable);
    }

    @Test
    void losesRecordsOnlyIfMachineStoppedWhileBrokerRan() {
        assertThat(loss(BOOT, false, BOOT, true)).isEqualTo(DataLoss.NONE);
        assertThat(loss(BOOT, true, OTHER_BOOT, false)).isEqualTo(DataLoss.NONE);
        assertThat(loss(BOOT, false, OTHER_BOOT, true)).isEqualTo(DataLoss.MEMORY_TOPICS);
        assertThat(loss(BOOT, false, OTHER_BOOT, false)).isEqualTo(DataLoss.ALL_BUT_DISK_TOPICS);
    }

    @Test
    void newDataDirectoryHasLostEverything() {
        assertThat(PreviousRun.loss(Optional.empty(), BOOT, true)).isEqualTo(DataLoss.ALL);
    }

    @Test
    void assumesThatMachineStoppedIfBootIdIsUnknown() {
        assertThat(loss(Uuid.ZERO_UUID, false, Uuid.ZERO_UUID, true)).isEqualTo(DataLoss.MEMORY_TOPICS);
    }

    @Test
    void cleanShutdownFileRecordsEndOfRun(@TempDir Path directory) throws IOException {
        assertThat(CleanShutdownFile.read(directory)).isEmpty();
        CleanShutdownFile running = new CleanShutdownFile(new Uuid(3, 3), BOOT, false);
        running.write(directory);
        assertThat(CleanShutdownFile.read(directory)).contains(running);
        CleanShutdownFile.markClean(directory);
        assertThat(CleanShutdownFile.read(directory)).contains(new CleanShutdownFile(new Uuid(3, 3), BOOT, true));
        Files.write(directory.resolve("run"), new byte[61]);
        assertThat(CleanShutdownFile.read(directory))
                .contains(new CleanShutdownFile(Uuid.ZERO_UUID, Uuid.ZERO_UUID, false));
    }
}
