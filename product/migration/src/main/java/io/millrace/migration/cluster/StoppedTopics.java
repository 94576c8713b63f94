package io.millrace.migration.cluster;

import io.millrace.migration.MigrationException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** Collects the topics that a copy has given up, while it goes on with the others. Safe for any thread. */
public final class StoppedTopics {
    private final boolean endsCopy;
    private final Map<String, String> reasons = new ConcurrentSkipListMap<>();

    private StoppedTopics(boolean endsCopy) {
        this.endsCopy = endsCopy;
    }

    /** A problem stops only its topic. */
    public static StoppedTopics individually() {
        return new StoppedTopics(false);
    }

    /** A problem of one topic ends the whole copy with a {@link MigrationException}. */
    public static StoppedTopics never() {
        return new StoppedTopics(true);
    }

    void stop(String topic, String reason) {
        if (endsCopy) {
            throw new MigrationException(reason);
        }
        reasons.putIfAbsent(topic, reason);
    }

    /** Runs a step for a topic that is not stopped, and stops it if the step fails for a reason that concerns no other topic. */
    void attempt(String topic, Runnable step) {
        if (contains(topic)) {
            return;
        }
        try {
            step.run();
        } catch (MigrationException e) {
            if (endsCopy || !e.concernsOneTopic()) {
                throw e;
            }
            stop(topic, String.valueOf(e.getMessage()));
        } catch (InvalidTopicException | InvalidRecordException | RecordTooLargeException e) {
            stop(
                    topic,
                    "Cannot copy topic " + topic + ": " + e.getMessage() + " Leave it out with --exclude " + topic
                            + '.');
        }
    }

    boolean contains(String topic) {
        return reasons.containsKey(topic);
    }

    Map<String, String> reasons() {
        return Collections.unmodifiableMap(reasons);
    }
}
