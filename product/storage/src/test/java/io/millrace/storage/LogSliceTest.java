package io.millrace.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSliceTest {
    private static final int PIECE_BYTES = 64 << 10;
    private static final int WRITTEN_BYTES = 20 * PIECE_BYTES;

    /** A hole in a file is not in the page cache, like records that were evicted. */
    @Test
    void findsWhereTheCachedPartOfAFileEnds(@TempDir Path directory) throws IOException {
        try (var file = new RandomAccessFile(directory.resolve("segment").toFile(), "rw")) {
            while (file.length() < WRITTEN_BYTES) {
                file.write(new byte[PIECE_BYTES]);
            }
            var slice = new LogSlice(file.getChannel(), 100, 1000, 1, () -> {}, _ -> {});
            assertThat(slice.cachedBytes(1000)).isEqualTo(1000);
            assertThat(slice.cachedBytes(Integer.MAX_VALUE)).isEqualTo(WRITTEN_BYTES - 100);

            file.setLength(8L * WRITTEN_BYTES);

            assertThat(slice.cachedBytes(Integer.MAX_VALUE)).isBetween(WRITTEN_BYTES - (512 << 10), WRITTEN_BYTES);
        }
    }
}
