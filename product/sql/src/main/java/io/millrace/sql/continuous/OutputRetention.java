package io.millrace.sql.continuous;

import io.millrace.protocol.TimeRetention;
import io.millrace.sql.QueryException;
import io.millrace.system.Amounts;
import io.millrace.system.UntrustedText;
import java.util.Optional;

/**
 * Refuses rows that the retention of the output would delete at once, because they have the times of their records. Records that have expired in
 * the input too are exempt: every topic has some until their segment is deleted, and nobody expects them to stay.
 *
 * @param input empty if the user may not read the topic's configuration, as for {@code output}
 */
record OutputRetention(Pipeline pipeline, Optional<TimeRetention> input, Optional<TimeRetention> output) {
    private static final TimeRetention KAFKA_DEFAULT = new TimeRetention(OutputTopic.DEFAULT_RETENTION_MS);

    /** @throws QueryException if each window is older than the retention when it is complete */
    void requireRoomForWindows() {
        WindowRules rules = pipeline.windows();
        if (rules != null && output.orElse(KAFKA_DEFAULT).hasExpired(0, rules.sizeMs() + rules.graceMs())) {
            throw QueryException.failed("A row has the time at which its window starts, so " + deletion() + '.', null);
        }
    }

    /** @throws QueryException if a row with this time would be lost */
    void require(long timestampMs, long nowMs) {
        if (output.orElse(KAFKA_DEFAULT).hasExpired(timestampMs, nowMs)
                && input.filter(retention -> retention.hasExpired(timestampMs, nowMs))
                        .isEmpty()) {
            long keptHours = output.orElse(KAFKA_DEFAULT).retentionMs() / 2 / 3_600_000;
            throw QueryException.failed(
                    "The query has stopped before a row with the time " + Amounts.time(timestampMs) + ", because "
                            + deletion() + ". Or skip old records with: millrace group reset "
                            + UntrustedText.shellWord(pipeline.group()) + " --from "
                            + (keptHours > 0 ? keptHours + "h" : "end"),
                    null);
        }
    }

    private String deletion() {
        String topic = pipeline.output();
        return "the retention of '" + topic + "' " + (output.isPresent() ? "would" : "may") + " delete it at once. "
                + (input.isPresent() && output.isPresent()
                        ? ""
                        : "To check that, the query needs DescribeConfigs on '" + pipeline.input() + "' and '" + topic
                                + "'. ")
                + "To keep old rows, run: millrace config set retention.ms=-1 --topic " + topic;
    }
}
