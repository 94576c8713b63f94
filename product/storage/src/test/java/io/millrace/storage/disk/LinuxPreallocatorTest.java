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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinuxPreallocatorTest {
    private static final int ENOENT = 2;

    @ParameterizedTest
    @CsvSource({"Linux, ext4, true", "Linux, xfs, true", "Linux, btrfs, false", "Mac OS X, ext4, false"})
    void dependsOnTheFileSystem(String osName, String fileSystem, boolean preallocates) {
        assertThat(LinuxPreallocator.of(osName, fileSystem).isPresent()).isEqualTo(preallocates);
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
                .hasMessage(missing + ": " + new Libc().errorText(ENOENT));
        assertThat(missing).doesNotExist();
    }
}
