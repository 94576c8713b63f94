package io.millrace.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCountsTest {
    @TempDir
    Path devices;

    @Test
    void takesTheFlushesOfAPartitionFromItsDisk() throws IOException {
        Path disk = Files.createDirectory(devices.resolve("sda"));
        Path partition = Files.createDirectory(disk.resolve("sda1"));
        Files.writeString(disk.resolve("stat"), "  1 2 3 4 50 6 700 8 9 10 11 12 13 14 15 16 17\n");
        Files.writeString(partition.resolve("stat"), "  1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 0 0\n");
        Files.writeString(partition.resolve("partition"), "1\n");
        Path link = Files.createSymbolicLink(devices.resolve("8:1"), partition);

        assertThat(DiskCounts.ofDevice(disk)).isEqualTo(new DiskCounts(16, 50, 700 * 512));
        assertThat(DiskCounts.ofDevice(link)).isEqualTo(new DiskCounts(16, 5, 7 * 512));
    }

    @Test
    void countsNothingWithoutABlockDevice() throws IOException {
        assertThat(DiskCounts.ofDevice(devices.resolve("0:25")))
                .isEqualTo(new DiskCounts(Double.NaN, Double.NaN, Double.NaN));
    }
}
