package io.millrace.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockReaderTest {
    /** That happens when a log gives its preallocated space back. */
    @Test
    void findsNothingUnreadableInAFileThatWasTruncatedAfterItWasOpened(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("segment"), new byte[20_000]);
        Disk disk = new FileDisk();
        try (BlockReader reader = new BlockReader(disk.openUncached(file), BlockReader.newTransferBuffer());
                FileChannel writer = disk.openToWrite(file)) {
            writer.truncate(5_000);

            assertThat(Reads.fully(reader, ByteBuffer.allocate(5_000), 0)).isTrue();
            assertThat(reader.hasUnreadable()).isFalse();
        }
    }
}
