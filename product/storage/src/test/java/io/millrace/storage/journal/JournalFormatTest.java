package io.millrace.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.disk.DirectIo;
import io.millrace.storage.disk.FileDisk;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalFormatTest {

    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @Test
    void framesOfAnEarlierGenerationAreIgnored() throws IOException {
        Path file = directory.resolve("1.journal");
        try (JournalFile journal = empty(file, 1)) {
            add(journal, 0, 10);
            add(journal, 1, 10);
        }
        try (JournalFile journal = empty(file, 2)) {
            assertThat(positions(file)).isEmpty();
            add(journal, 10, 10); // a frame of generation 1 follows
            assertThat(positions(file)).containsExactly(10);
        }
    }

    @Test
    void theLargestFrameFitsIntoTheBuffer() throws IOException {
        Path file = directory.resolve("1.journal");
        List<ByteBuffer> added = new ArrayList<>();
        try (JournalFile journal = empty(file, 1)) {
            int max = JournalFile.ENTRY_BYTES_MAX;
            for (int bytes : new int[] {max, max - 200, max, max}) {
                added.add(addUnflushed(journal, 0, bytes));
            }
            journal.force();
        }

        assertThat(contents(file)).isEqualTo(added);
    }

    /** Version 1 was written until feature level 5. A broker that was killed then has left such a file. */
    @Test
    void readsVersion1() throws IOException {
        byte[] entry = HexFormat.of()
                .parseHex("0000000000000001" + "0000000000000002" + "00000003" + "0000000000000005" + "00000007"
                        + "0000000000000009" + "0005" + "00000002" + "746f706963" + "abcd");
        ByteBuffer bytes = ByteBuffer.allocate(18 + 8 + entry.length);
        bytes.put(HexFormat.of().parseHex("4d4c4a4e" + "0001" + "0000000000000001"));
        bytes.putInt(Crc32c.of(bytes.slice(0, 14)));
        bytes.putInt(entry.length).putInt(Crc32c.of(ByteBuffer.wrap(entry)));
        bytes.put(entry);
        Path file = Files.write(directory.resolve("1.journal"), bytes.array());
        assertThat(positions(file)).containsExactly(7);
    }

    @Test
    void readsTheEntriesBeforeATornFrame() throws IOException {
        Path file = directory.resolve("1.journal");
        try (JournalFile journal = empty(file, 1)) {
            add(journal, 0, 10);
            addUnflushed(journal, 1, 10);
            add(journal, 2, 10);
        }
        assertThat(positions(file)).containsExactly(0, 1, 2);

        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 2 * DirectIo.BLOCK_BYTES + 100));

        assertThat(positions(file)).containsExactly(0);
    }

    @Test
    void ignoresADamagedFrame() throws IOException {
        Path file = directory.resolve("1.journal");
        try (JournalFile journal = empty(file, 1)) {
            add(journal, 0, 10);
        }
        byte[] bytes = Files.readAllBytes(file);
        bytes[DirectIo.BLOCK_BYTES + 60] ^= 1;
        Files.write(file, bytes);

        assertThat(positions(file)).isEmpty();
    }

    @Test
    void readsTheFramesBehindADamagedOne() throws IOException {
        Path file = directory.resolve("1.journal");
        try (JournalFile journal = empty(file, 1)) {
            add(journal, 0, 10);
            add(journal, 1, 10_000);
            add(journal, 2, 10);
        }
        byte[] bytes = Files.readAllBytes(file);
        bytes[3 * DirectIo.BLOCK_BYTES] ^= 1;
        Files.write(file, bytes);

        assertThat(positions(file)).containsExactly(0, 2);
        assertThat(new JournalReader(new FileDisk()).read(file, _ -> {})).isEqualTo(3 * DirectIo.BLOCK_BYTES);
    }

    /** They would otherwise delete the file. They allocate the name before they look at anything else. */
    @Test
    void startsWithAValidFrameOfVersion2ThatStopsEarlierReleases() {
        ByteBuffer head = JournalFormatV3.head(7, 123);
        ByteBuffer entry = head.slice(26, head.getInt(18));

        assertThat(JournalFormatV2.isHead(head)).isTrue();
        assertThat(head.getInt(22)).isEqualTo(JournalFormatV2.crc(7, entry));
        assertThat(entry.getShort(40)).isEqualTo((short) -3);
    }

    @Test
    void writesVersion3InWholeBlocks() throws IOException {
        Path file = directory.resolve("1.journal");
        try (JournalFile journal = empty(file, 7)) {
            journal.discard(new TopicIdPartition(new Uuid(1, 2), 3, "t"));
            journal.force();
        }

        byte[] bytes = Files.readAllBytes(file);
        assertThat(bytes).hasSize(2 * DirectIo.BLOCK_BYTES);
        assertThat(HexFormat.of().formatHex(bytes, 0, 14)).isEqualTo("4d4c4a4e" + "0002" + "0000000000000007");
        assertThat(HexFormat.of().formatHex(bytes, DirectIo.BLOCK_BYTES + 8, DirectIo.BLOCK_BYTES + 56))
                .isEqualTo("0000000000000001" + "0000000000000002" + "00000003" + "ff".repeat(20) + "0001" + "00000000"
                        + "74" + "00");
    }

    private static JournalFile empty(Path file, long generation) throws IOException {
        ByteBuffer buffer = JournalFile.buffer();
        var _ = JournalFile.empty(new FileDisk(), file, generation, 0, buffer);
        return JournalFile.open(new FileDisk(), file, buffer);
    }

    private ByteBuffer add(JournalFile journal, int position, int bytes) throws IOException {
        ByteBuffer added = addUnflushed(journal, position, bytes);
        journal.force();
        return added;
    }

    private ByteBuffer addUnflushed(JournalFile journal, int position, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        JournalEntry entry = new JournalEntry(
                new TopicIdPartition(new Uuid(1, 2), 3, "topic"), 5, position, 9, ByteBuffer.allocate(0));
        journal.add(entry, bytes, (into, from) -> into.put(content));
        return ByteBuffer.wrap(content);
    }

    private static List<ByteBuffer> contents(Path file) throws IOException {
        List<ByteBuffer> contents = new ArrayList<>();
        new JournalReader(new FileDisk())
                .read(
                        file,
                        entry -> contents.add(ByteBuffer.allocate(entry.bytes().remaining())
                                .put(entry.bytes())
                                .flip()));
        return contents;
    }

    private static List<Integer> positions(Path file) throws IOException {
        List<Integer> positions = new ArrayList<>();
        new JournalReader(new FileDisk()).read(file, entry -> positions.add(entry.position()));
        return positions;
    }
}
