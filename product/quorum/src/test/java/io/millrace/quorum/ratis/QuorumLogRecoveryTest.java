package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.system.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery of the Raft log from torn writes and damage. */
class QuorumLogRecoveryTest {
    private static final int HEADER_BYTES = 8;
    private static final int FIRST_INDEX = 2;

    @TempDir
    private Path meta;

    private Path group = Path.of("");
    private Path open = Path.of("");
    /** Offsets of the entries in {@link #written}, and of its end. */
    private final List<Integer> boundaries = new ArrayList<>();

    private byte[] written = {};

    @BeforeEach
    void createSegment() throws IOException {
        group = RatisProperties.group(meta, new Uuid(7, 7));
        open = Files.createDirectories(group.resolve("current")).resolve("log_inprogress_" + FIRST_INDEX);
        written = segment(12, 700);
    }

    private byte[] segment(int entries, int bytes) throws IOException {
        Random random = new Random(entries);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        boundaries.clear();
        boundaries.add(out.size());
        for (int i = 0; i < entries; i++) {
            byte[] data = new byte[bytes];
            random.nextBytes(data);
            out.writeBytes(entry(FIRST_INDEX + i, data));
            boundaries.add(out.size());
        }
        return out.toByteArray();
    }

    private static byte[] entry(int index, byte[] data) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build()
                .writeDelimitedTo(out);
        CRC32C crc = new CRC32C();
        crc.update(out.toByteArray());
        out.writeBytes(ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
        return out.toByteArray();
    }

    private void recover() throws IOException {
        QuorumLogRecovery.run(meta, group, DurableFiles::flush);
    }

    private byte[] recovered(byte[] found) throws IOException {
        Files.write(open, found);
        recover();
        return Files.readAllBytes(open);
    }

    private byte[] first(int entries) {
        return Arrays.copyOf(written, boundaries.get(entries));
    }

    @Test
    void truncatesAnIncompleteEntry() throws Exception {
        for (int cut = boundaries.get(11) + 1; cut < written.length; cut += 13) {
            byte[] torn = Arrays.copyOf(Arrays.copyOf(written, cut), 64 << 10);
            assertThat(recovered(torn)).as("torn at %d", cut).isEqualTo(first(11));
        }
    }

    @Test
    void setsAsideAnOpenSegmentThatWasClosedSinceTheFirstPassOfACopy() throws Exception {
        Path closed = Files.write(open.resolveSibling("log_2-13"), written);
        Files.write(open, first(5));

        recover();

        assertThat(open).doesNotExist();
        assertThat(group.resolve("stale-log_inprogress_2")).hasBinaryContent(first(5));
        assertThat(closed).hasBinaryContent(written);
    }

    @Test
    void truncatesGarbageAfterTheLastEntry() throws Exception {
        byte[] garbage = new byte[20_000];
        new Random(3).nextBytes(garbage);
        byte[] torn = Arrays.copyOf(written, written.length + garbage.length);
        System.arraycopy(garbage, 0, torn, written.length, garbage.length);
        assertThat(recovered(torn)).isEqualTo(written);
    }

    @Test
    void keepsCompleteEntriesAndPadding() throws Exception {
        assertThat(recovered(written)).isEqualTo(written);
        byte[] padded = Arrays.copyOf(written, 64 << 10);
        assertThat(recovered(padded)).isEqualTo(padded);
    }

    @Test
    void truncatesAWriteWithAMissingPage() throws Exception {
        byte[] torn = Arrays.copyOf(written, 64 << 10);
        Arrays.fill(torn, 4096, 8192, (byte) 0);
        int whole = (int) boundaries.stream().filter(end -> end <= 4096).count() - 1;
        assertThat(recovered(torn)).isEqualTo(first(whole));
    }

    @Test
    void rejectsADamagedEntryBeforeValidOnes() throws Exception {
        written = segment(3, 130);
        for (int at = 0; at < boundaries.get(2); at++) {
            byte[] damaged = written.clone();
            damaged[at] ^= 0x10;
            int position = at < HEADER_BYTES ? 0 : startOfEntry(at);
            assertThatThrownBy(() -> recovered(damaged))
                    .as("bit flipped at %d", at)
                    .isInstanceOf(CorruptMetadataException.class)
                    .hasMessageContainingAll(open.toString(), "byte " + position + ":");
            assertThat(Files.readAllBytes(open)).isEqualTo(damaged);
        }
    }

    private int startOfEntry(int at) {
        return boundaries.stream()
                .filter(start -> start <= at)
                .max(Integer::compare)
                .orElseThrow();
    }

    @Test
    void rejectsAMissingPageBeforeEntriesThatPresupposeAFlush() throws Exception {
        written = segment(QuorumSegmentReader.MAX_UNFLUSHED_ENTRIES + 20, 700);
        Arrays.fill(written, 4096, 8192, (byte) 0);
        assertThatThrownBy(() -> recovered(written)).isInstanceOf(CorruptMetadataException.class);
    }

    @Test
    void acceptsASegmentThatRatisTruncatedButDidNotRename() throws Exception {
        Path closed = open.resolveSibling("log_" + FIRST_INDEX + "-" + (FIRST_INDEX + 11));
        Files.write(closed, first(5));
        recover();
        assertThat(closed).hasBinaryContent(first(5));
    }

    @Test
    void rejectsADamagedEndOfAClosedSegment() throws Exception {
        Path closed = open.resolveSibling("log_" + FIRST_INDEX + "-" + (FIRST_INDEX + 11));
        Files.write(closed, Arrays.copyOf(written, written.length - 1));
        assertThatThrownBy(this::recover)
                .isInstanceOf(CorruptMetadataException.class)
                .hasMessageContainingAll(closed.toString(), "byte " + boundaries.get(11) + ":");
    }
}
