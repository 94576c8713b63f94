package io.millrace.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalFormatTest {
    @TempDir
    private Path directory;

    @Test
    void framesOfAnEarlierGenerationAreIgnored() throws IOException {
        Path file = directory.resolve("1.journal");
        try (JournalFile journal = JournalFile.create(new FileDisk(), file, 1, JournalFile.buffer())) {
            for (int position = 0; position < 3; position++) {
                add(journal, position);
            }
            journal.restart(2);
            assertThat(positions(file)).isEmpty();
            add(journal, 10); // as long as the first frame, so the second one of generation 1 follows
            assertThat(positions(file)).containsExactly(10);
        }
    }

    /** Version 1 was written until feature level 5. A broker that was killed then has left such a file. */
    @Test
    void readsVersion1() throws IOException {
        byte[] entry = HexFormat.of()
                .parseHex("0000000000000001" + "0000000000000002" + "00000003" + "0000000000000005" + "00000007"
                        + "0000000000000009" + "0005" + "00000002" + "746f706963" + "abcd");
        ByteBuffer bytes = ByteBuffer.allocate(18 + 8 + entry.length);
        bytes.put(HexFormat.of().parseHex("4d4c4a4e" + "0001" + "0000000000000001"));
        bytes.putInt(JournalFormatV1.crc(bytes.slice(0, 14)));
        bytes.putInt(entry.length).putInt(JournalFormatV1.crc(ByteBuffer.wrap(entry)));
        bytes.put(entry);
        Path file = Files.write(directory.resolve("1.journal"), bytes.array());
        assertThat(positions(file)).containsExactly(7);
    }

    private static void add(JournalFile journal, int position) throws IOException {
        JournalEntry entry = new JournalEntry(
                new TopicIdPartition(new Uuid(1, 2), 3, "topic"), 5, position, 9, ByteBuffer.allocate(0));
        journal.add(entry, 10, (into, from) -> into.put(new byte[10]));
        journal.force();
    }

    private static List<Integer> positions(Path file) throws IOException {
        List<Integer> positions = new ArrayList<>();
        JournalReader.read(new FileDisk(), file, entry -> positions.add(entry.position()));
        return positions;
    }
}
