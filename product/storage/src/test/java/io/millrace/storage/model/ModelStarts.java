package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.PartitionLog;
import java.util.HashMap;
import java.util.Map;

/** Checks that a crash removes records only from the end of a log: its start must not pass a record that it had before. */
final class ModelStarts {
    private final Map<LogModel, PartitionLog> open = new HashMap<>();
    private final Map<LogModel, Long> beforeCrash = new HashMap<>();

    PartitionLog track(LogModel model, PartitionLog log) {
        open.put(model, log);
        return log;
    }

    void beforeCrash() {
        open.forEach((model, log) -> beforeCrash.merge(model, log.logStartOffset(), Math::max));
        open.clear();
    }

    /** Called before the model accepts what the crash has lost. */
    void check(LogModel model, PartitionLog log) {
        Long before = beforeCrash.remove(model);
        long start = log.logStartOffset();
        if (before != null && start < log.end().offset()) { // else a truncation may have restarted the log
            long firstRecord = model.gaps.nextClearBit(before.intValue());
            if (firstRecord < model.end()) {
                assertThat(start)
                        .as("start of %s after a crash", model.partition)
                        .isLessThanOrEqualTo(firstRecord);
            }
        }
    }
}
