package io.millrace.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class AuditEventTest {
    private static final int MINUTE_MS = 60_000;
    private static final int LINES_PER_SECOND = 3;

    private final RepeatedEvents repeated = new RepeatedEvents(LINES_PER_SECOND);

    /** A client chooses names, so it could otherwise add fields or lines. */
    @Test
    void escapesWhatClientsSend() {
        AuditEvent event = new AuditEvent("denied", "User:a\"b\\", "10.0.0.1").with("resource", "topic x\n{");
        assertThat(event.line(Instant.EPOCH, 2))
                .isEqualTo("{\"time\":\"1970-01-01T00:00:00Z\",\"event\":\"denied\",\"principal\":\"User:a\\\"b\\\\\","
                        + "\"address\":\"10.0.0.1\",\"resource\":\"topic x\\n{\",\"suppressed\":2}");
    }

    @Test
    void writesTheSameEventOnceAMinuteAndCountsTheOthers() {
        assertThat(repeated.add("a", 0)).isZero();
        assertThat(repeated.add("a", 10)).isEqualTo(RepeatedEvents.SUPPRESS);
        assertThat(repeated.add("a", MINUTE_MS - 1)).isEqualTo(RepeatedEvents.SUPPRESS);
        assertThat(repeated.add("a", MINUTE_MS)).isEqualTo(2);
    }

    @Test
    void limitsTheLinesOfASecond() {
        for (int i = 0; i < LINES_PER_SECOND; i++) {
            assertThat(repeated.add("event " + i, 0)).isZero();
        }
        assertThat(repeated.add("one too many", 999)).isEqualTo(RepeatedEvents.SUPPRESS);
        assertThat(repeated.add("next second", 1000)).isEqualTo(1);
    }
}
