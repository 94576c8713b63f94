package io.millrace.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest {
    @Test
    void writesBlocksPastThePageCache(@TempDir Path directory) throws IOException {
        assumeTrue(
                Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()),
                "the temporary directory is on ext4 or XFS");
        Path path = directory.resolve("blocks");
        BlockFile file = new FileDisk().openToWriteBlocks(path);
        try (FileChannel channel = file.channel()) {
            channel.write(BlockFile.buffer(BlockFile.BLOCK_BYTES_MAX).limit(BlockFile.BLOCK_BYTES_MAX), 0);
        }

        assertThat(path).hasSize(BlockFile.BLOCK_BYTES_MAX);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            assertThat(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size())
                            .isLoaded())
                    .isFalse();
        }
    }
}
