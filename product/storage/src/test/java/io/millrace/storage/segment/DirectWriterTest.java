package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.disk.BlockFile;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.disk.HugePage;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.disk.Writes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a real file, because Linux has to keep its page cache consistent with direct writes. */
class DirectWriterTest {
    private static final int BLOCK = BlockFile.BLOCK_BYTES_MAX;

    private final Random random = new Random(1);
    private final byte[] records = new byte[16 << 20];
    private final Path path;
    private final FileChannel cached;
    private final DirectWriter writer;
    private volatile int end;

    DirectWriterTest(@TempDir Path directory) throws IOException {
        random.nextBytes(records);
        path = directory.resolve("segment");
        cached = new FileDisk().openToWrite(path);
        cached.write(ByteBuffer.allocate(1), records.length - 1);
        writer = new DirectWriter(new FileDisk().openToWriteBlocks(path));
    }

    @AfterEach
    void close() throws IOException {
        writer.close();
        cached.close();
    }

    private void append(int bytes, boolean direct) throws IOException {
        int from = end;
        int first = bytes / 3;
        ByteBuffer[] batches = {
            ByteBuffer.wrap(records, from, first), ByteBuffer.wrap(records, from + first, bytes - first)
        };
        if (direct) {
            writer.write(cached, batches, batches.length, from);
        } else {
            Writes.fully(cached, batches, batches.length, from);
        }
        end = from + bytes;
    }

    private void assertRecordsAndThenZeros() throws IOException {
        byte[] expected = Arrays.copyOf(Arrays.copyOf(records, end), records.length);
        assertThat(Arrays.mismatch(Files.readAllBytes(path), expected))
                .as("first wrong byte")
                .isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, BLOCK - 1, BLOCK, BLOCK + 1, HugePage.BYTES - 1, HugePage.BYTES, 2 * HugePage.BYTES + 1})
    void continuesItsOwnWritesAndThoseThroughThePageCache(int bytes) throws IOException {
        append(bytes, true);
        append(bytes, true);
        append(7, false);
        append(bytes, true);
        assertRecordsAndThenZeros();
    }

    /** The reader caches the zeros ahead of the end, as Linux does for a consumer. */
    @Test
    void leavesNoOldPagesForAConcurrentReader() throws IOException {
        int bytesMax = 10 * BLOCK;
        var appends = new FutureTask<>(() -> {
            while (end < records.length - 3 * bytesMax) {
                append(1 + random.nextInt(bytesMax), random.nextInt(4) > 0);
            }
            return end;
        });
        Thread.ofPlatform().start(appends);
        for (int from = 0; !appends.isDone(); ) {
            int to = end;
            byte[] found = new byte[to - from + bytesMax];
            assertThat(Reads.fully(cached, ByteBuffer.wrap(found), from)).isTrue();
            assertThat(Arrays.mismatch(found, 0, to - from, records, from, to)).isEqualTo(-1);
            from = to;
        }
        assertThat(appends).succeedsWithin(Duration.ZERO);
        cached.force(false); // reports pages that Linux could not remove
        assertRecordsAndThenZeros();
    }
}
