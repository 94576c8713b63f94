package io.millrace.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinuxPreallocatorTest {
    @ParameterizedTest
    @CsvSource({
        "Linux, 6.12.48+deb13-amd64, ext4, 0",
        "Linux, 6.16.0, ext4, 262144",
        "Linux, 7.3.0-rc1, ext4, 262144",
        "Linux, 5.14.0-570.el9.x86_64, xfs, 0",
        "Linux, 6.6, xfs, 262144",
        "Linux, unknown, xfs, 0",
        "Linux, 7.3.0, btrfs, -1",
        "Mac OS X, 26.1, ext4, -1"
    })
    void dependsOnFileSystemAndKernel(String osName, String osVersion, String fileSystem, int cacheBlockBytes) {
        assertThat(LinuxPreallocator.of(osName, osVersion, fileSystem)
                        .map(found -> ((LinuxPreallocator) found).cacheBlockBytes())
                        .orElse(-1))
                .isEqualTo(cacheBlockBytes);
    }

    @Test
    void extendsAFileWithZerosAndCreatesNone(@TempDir Path directory) throws IOException {
        Optional<Preallocator> found = new FileDisk().preallocator(directory);
        assumeTrue(found.isPresent(), "the temporary directory is on ext4 or XFS");
        Preallocator preallocator = found.orElseThrow();
        byte[] written = {1, 2, 3};
        Path file = Files.write(directory.resolve("file"), written);

        await("the C library").atMost(Duration.ofMinutes(1)).until(preallocator::isReady);
        preallocator.extend(file, written.length, 100_000);

        assertThat(file).hasBinaryContent(Arrays.copyOf(written, 100_000));
        Path missing = directory.resolve("missing");
        assertThatThrownBy(() -> preallocator.extend(missing, 0, 1))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(missing + ": ");
        assertThat(missing).doesNotExist();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void givesEachCallerAWholeBlockOfZerosThatCannotBeChanged(@TempDir Path directory) throws IOException {
        Preallocator preallocator =
                LinuxPreallocator.of("Linux", "6.16", "ext4").orElseThrow();
        await("the C library").atMost(Duration.ofMinutes(1)).until(preallocator::isReady);
        Path path = directory.resolve("file");

        try (var file = new FileDisk().openToWrite(path)) {
            file.write(preallocator.zeroBlock());
            file.write(preallocator.zeroBlock());
        }

        assertThat(path).hasBinaryContent(new byte[512 << 10]);
        assertThat(preallocator.zeroBlock().isReadOnly()).isTrue();
    }
}
