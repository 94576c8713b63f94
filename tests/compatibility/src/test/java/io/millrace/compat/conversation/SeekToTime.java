package io.millrace.compat.conversation;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;

/** A consumer looks up the offsets of a time in the past. */
record SeekToTime(int ageHours, IsolationLevel isolation) implements Step {
    static SeekToTime draw(Draw draw) {
        return new SeekToTime(draw.between(1, 500), draw.oneOf(List.of(IsolationLevel.values())));
    }

    @Override
    public void perform(Run run, String clientId) throws IOException {
        // Behind deleted records, Apache Kafka may find nothing. The manual lists that.
        long timeMs = run.startMs() - TopicSettings.hours(ageHours);
        if (run.startOffsets().stream().allMatch(offset -> offset == 0)) {
            run.transcript().add("found " + run.offsets(timeMs, isolation.id()));
        }
    }
}
