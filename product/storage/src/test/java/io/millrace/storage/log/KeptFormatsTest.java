package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Files in the formats of feature level 9, which later versions have to read. */
class KeptFormatsTest {
    private static final Path DATA = Path.of("/a");
    private final SimDisk disk = new SimDisk(() -> 0, new Random(1));

    private void write(String name, String hex) throws IOException {
        disk.createDirectories(DATA);
        CheckedFile.replace(
                disk, DATA.resolve(name), ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }

    @Test
    void readsSealedSegments() throws IOException {
        write(
                "sealed-segments",
                "4d4c535300016351c577000000000000000100000000000000020000000000000003000000000000"
                        + "00000000000000000008000001f4000000000000004d");

        assertThat(SealedSegments.read(disk, DATA))
                .isEqualTo(
                        new SealedSegments(new LogStart(1, 2), 3, List.of(new SealedSegments.Sealed(0, 8, 500, 77))));
    }

    @Test
    void readsACheckpointAndItsGeneration() throws IOException {
        write(
                "checkpoint",
                "4d4c43500001b2ed57d2000000010000000000000001000000000000000100000000000000000000"
                        + "0002000000000000000a0000000000000008000000c8ffffffffffffffff00010000000074000000"
                        + "0000000009ffffffffffffffffffffffffffffffff0000000000000001000000000000000b000000"
                        + "000000004d00000000000000140000000100000004000000000000000f0000000000000005");
        assertThat(new CheckpointFile(DATA).read(disk).values())
                .extracting(Checkpoint.Point::expected)
                .containsExactly(new ExpectedEnd(11, 77, new LostEnd(20, LeaderEpochs.NONE.with(4, 15))));

        write("checkpoint-generation", "4d4c43470001aa8955620000000000000006");
        assertThat(new CheckpointFile(DATA).read(disk)).isEmpty();
    }
}
