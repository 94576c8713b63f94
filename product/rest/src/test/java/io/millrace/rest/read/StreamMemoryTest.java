package io.millrace.rest.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StreamMemoryTest {
    @Test
    void slowReadersLeaveRoomOnlyForSmallPieces() {
        var memory = new StreamMemory(1 << 20);
        int before = memory.pieceBytes();
        assertThat(memory.tryHold("slow", 2 << 20)).isTrue();
        assertThat(memory.tryHold("large", 100_000)).isFalse();
        assertThat(memory.tryHold("small", memory.pieceBytes())).isTrue();
        List.of("slow", "slow", "large", "small").forEach(memory::release);
        assertThat(memory.pieceBytes()).isEqualTo(before);
    }
}
