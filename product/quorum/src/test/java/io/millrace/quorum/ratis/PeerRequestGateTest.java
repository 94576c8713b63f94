package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerRequestGateTest {
    private final PeerRequestGate gate = new PeerRequestGate();

    @Test
    void rejectsNewRequestsAndWaitsForRunningOnes() throws IOException {
        gate.enter();
        gate.leave();
        gate.enter();
        var closed = gate.close(Duration.ofHours(1));
        assertThatIOException().isThrownBy(gate::enter);
        assertThat(closed).isNotDone();
        gate.leave();
        assertThat(closed).isCompletedWithValue(true);
    }

    @Test
    void givesUpOnARequestThatHangs() throws IOException {
        gate.enter();
        assertThat(gate.close(Duration.ofMillis(1)).join()).isFalse();
    }
}
