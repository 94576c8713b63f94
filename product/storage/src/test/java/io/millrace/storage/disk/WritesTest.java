package io.millrace.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WritesTest {
    private static final Path FILE = Path.of("/log");

    @Test
    void writesAllBuffersCompletelyDespiteShortWrites() throws IOException {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        SimDisk disk = new SimDisk(() -> 0, random);
        disk.shortWrites(true);
        ByteBuffer expected = ByteBuffer.allocate(64 * Writes.PIECE_BYTES);
        try (FileChannel file = disk.openToWrite(FILE)) {
            for (int round = 0; round < 5; round++) {
                ByteBuffer[] buffers = new ByteBuffer[4];
                int from = expected.position();
                for (int i = 0; i < buffers.length; i++) {
                    byte[] bytes = new byte[random.nextInt(random.nextBoolean() ? 1_000 : 3 * Writes.PIECE_BYTES)];
                    random.nextBytes(bytes);
                    expected.put(bytes);
                    buffers[i] = ByteBuffer.wrap(bytes);
                }
                Writes.fully(file, buffers, buffers.length, from);
            }
            ByteBuffer written = ByteBuffer.allocate(expected.position());
            assertThat(Reads.fully(file, written, 0)).isTrue();
            assertThat(written.flip()).as("-Dseed=%d", seed).isEqualTo(expected.flip());
            assertThat(file.size()).isEqualTo(written.limit());
        }
    }

    @Test
    void writesAtTheGivenPositionWhetherItGathersOrNot(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("log");
        try (FileChannel file = new FileDisk().openToWrite(path)) {
            for (String letters : List.of("a", "bcd", "ef", "ghij")) {
                ByteBuffer[] buffers = letters.chars()
                        .mapToObj(letter -> ByteBuffer.wrap(new byte[] {(byte) letter}))
                        .toArray(ByteBuffer[]::new);
                Writes.fully(file, buffers, buffers.length, file.size());
            }
        }
        assertThat(path).hasContent("abcdefghij");
    }

    @Test
    void splitsLargeBuffersAtMultiplesOfThePieceSize() throws IOException {
        SimDisk disk = new SimDisk(() -> 0, new Random(1));
        try (FileChannel file = disk.openToWrite(FILE)) {
            Writes.fully(file, new ByteBuffer[] {ByteBuffer.allocate(100)}, 1, 0);
            int before = disk.changes();
            Writes.fully(file, new ByteBuffer[] {ByteBuffer.allocate(3 * Writes.PIECE_BYTES - 100)}, 1, 100);
            assertThat(disk.changes() - before).isEqualTo(3);
        }
    }
}
