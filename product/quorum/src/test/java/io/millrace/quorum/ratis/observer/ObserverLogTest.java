package io.millrace.quorum.ratis.observer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObserverLogTest {
    private static final List<CommittedEntry> ENTRY = List.of(new CommittedEntry(
            3,
            ByteBuffer.wrap(QuorumEntryCodec.encode(new QuorumEntry.Heartbeat(Map.of("a", new PeerPosition(1, 1)))))));

    @TempDir
    private Path directory;

    private byte[] complete = {};
    private int lastRecord;

    /** A snapshot at index 10, and two records of one entry each. */
    @BeforeEach
    void write() throws IOException {
        ObserverLog log = new ObserverLog(directory);
        log.replace(new AppliedState(AppliedState.NONE.state(), 2, 10));
        log.append(ENTRY);
        lastRecord = (int) Files.size(file());
        log.append(ENTRY);
        complete = Files.readAllBytes(file());
    }

    private Path file() {
        return directory.resolve("log");
    }

    @Test
    void continuesAfterATornWriteOfAnyLength() throws IOException {
        for (int length = lastRecord; length < complete.length; length++) {
            for (int size : List.of(length, complete.length)) { // the rest is missing, or is zeros
                Files.write(file(), Arrays.copyOf(Arrays.copyOf(complete, length), size));
                ObserverLog log = new ObserverLog(directory);

                assertThat(log.recover().position()).isEqualTo(new PeerPosition(3, 11));
                log.append(ENTRY);
                assertThat(file()).hasBinaryContent(complete);
            }
        }
        assertThat(ObserverLog.read(directory).position()).isEqualTo(new PeerPosition(3, 12));
    }

    @Test
    void rejectsDamageBeforeTheLastRecord() throws IOException {
        complete[lastRecord - 1] ^= 1;
        Files.write(file(), complete);

        assertThatThrownBy(() -> ObserverLog.read(directory)).hasMessageContainingAll(file().toString(), "damaged");
    }
}
