package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PosixFilesTest {
    /** A zip file system lacks the same two things as that of Windows. */
    @Test
    void worksWithoutPermissionsAndChannelsOfDirectories(@TempDir Path temporary) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(temporary.resolve("disk.zip"), Map.of("create", "true"))) {
            Path directory = Files.createDirectory(zip.getPath("/data"));
            assertThatThrownBy(() -> FileChannel.open(directory).close()).isInstanceOf(IOException.class);

            assertThatCode(() -> PosixFiles.flush(directory)).doesNotThrowAnyException();
            assertThatThrownBy(() -> PosixFiles.flush(directory.resolve("missing")))
                    .isInstanceOf(NoSuchFileException.class);
            assertThat(PosixFiles.permissions(directory, "rwx------")).isEmpty();
        }
    }

    @Test
    void setsPermissionsWhereThereAreSome(@TempDir Path directory) throws IOException {
        Path key = directory.resolve("key");

        Files.createFile(key, PosixFiles.permissions(key, "r--------"));

        assertThat(Files.getPosixFilePermissions(key)).isEqualTo(PosixFilePermissions.fromString("r--------"));
    }
}
