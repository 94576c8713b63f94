package io.millrace.connect.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.connect.runtime.AbstractStatus.State;
import org.apache.kafka.connect.runtime.TaskStatus;
import org.apache.kafka.connect.util.ConnectorTaskId;
import org.junit.jupiter.api.Test;

class OutdatedStatusesTest {
    private final OutdatedStatuses statuses = new OutdatedStatuses();

    private static TaskStatus status(int task, State state) {
        return new TaskStatus(new ConnectorTaskId("c", task), state, "a:1", 1);
    }

    @Test
    void takesAStatusAsOutdatedUntilTheTaskWritesAnEqualOne() {
        TaskStatus before = status(0, State.RUNNING);
        assertThat(statuses.observe(0, before)).isFalse();
        statuses.noteChange(1_000);

        assertThat(statuses.observe(20_000, before)).isTrue();
        assertThat(statuses.observe(21_000, status(0, State.RUNNING))).isFalse();
    }

    @Test
    void acceptsAPausedTaskAtOnceAndOneThatIsNotRestartedLater() {
        TaskStatus failed = status(0, State.FAILED);
        TaskStatus paused = status(1, State.PAUSED);
        statuses.observe(0, failed);
        statuses.observe(0, paused);
        statuses.noteChange(0);

        assertThat(statuses.observe(1_000, paused)).isFalse();
        assertThat(statuses.observe(1_000, failed)).isTrue();
        assertThat(statuses.observe(25_000, failed)).isFalse();
    }
}
