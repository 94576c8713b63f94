package io.millrace.cli.command;

import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/** Failures that Kafka's Java clients tell apart only by their text. They select the advice and exit code of a command that has failed anyway. */
public enum ClientFailure {
    INVALID_JAAS_CONFIG(IllegalArgumentException.class, "JAAS config"),
    CORRUPT_RECORDS(RuntimeException.class, " corrupt "),
    EXPIRED_RECORDS(TimeoutException.class, "^Expiring \\d+ record|^Failed to allocate "),
    BESIDE_INVALID_RECORD(KafkaException.class, "because it was part of a batch which had"),
    CLOSED_BY_FORCE(KafkaException.class, "^Producer is closed forcefully"),
    REFUSED_JOBS(IllegalStateException.class, "^Unexpected error code 44 while fetching"),
    NO_LEADER(TimeoutException.class, "listOffsets\\(api=METADATA\\)"),
    UNKNOWN_PARTITION(TimeoutException.class, "^Partition ");

    private final Class<? extends Exception> type;
    private final Pattern text;

    ClientFailure(Class<? extends Exception> type, String text) {
        this.type = type;
        this.text = Pattern.compile(text);
    }

    public boolean matches(Throwable failure) {
        return type.isInstance(failure)
                && text.matcher(String.valueOf(failure.getMessage())).find();
    }
}
