package io.millrace.storage.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.SimStore;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A roll or a move saves a snapshot at an offset that may have a flushed one already. */
class ProducerSnapshotsTest {
    private static final Path FILE = Path.of("/a/data/15.snapshot");

    private static ByteBuffer bytes(String text) {
        return StandardCharsets.UTF_8.encode(text.repeat(1_000));
    }

    private static SimDisk diskWithSnapshot(int seed) throws IOException {
        SimDisk disk = new SimStore(seed, "/a/data").disk();
        CheckedFile.replace(disk, FILE, bytes("old"));
        return disk;
    }

    @Test
    void aReplacedSnapshotSurvivesAPowerFailure() throws IOException {
        for (int seed = 1; seed <= 30; seed++) {
            SimDisk disk = diskWithSnapshot(seed);

            assertThat(ProducerSnapshots.write(disk, FILE, bytes("new"))).isTrue();

            assertThat(CheckedFile.readAll(disk.afterPowerFailure(), FILE)).isEqualTo(bytes("new"));
        }
    }

    @Test
    void keepsTheOldSnapshotOnAFullDisk() throws IOException {
        SimDisk disk = diskWithSnapshot(1);
        disk.capacity("a", disk.usedBytes("a"));

        assertThat(ProducerSnapshots.write(disk, FILE, bytes("larger"))).isFalse();

        assertThat(CheckedFile.readAll(disk, FILE)).isEqualTo(bytes("old"));
    }
}
