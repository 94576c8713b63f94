package io.millrace.sql.continuous;

import com.google.common.base.Ascii;
import io.millrace.sql.QueryException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** A record of the input that is in no row, with the reason. */
public record DeadLetter(ConsumerRecord<byte[], byte[]> source, Cause cause) {
    /** The most that the added headers take. */
    static final int HEADER_BYTES_MAX = 8 << 10;

    /** The prefix of the headers that Kafka gives to the dead letters of share groups. */
    private static final String PREFIX = "__dlq.errors.";

    /** In a letter of a share group, it belongs to the headers with that prefix. */
    private static final String TOPIC_ID_HEADER = "millrace.dlq.topic.id";

    private static final int MESSAGE_LENGTH_MAX = 1_000;

    public enum Reason {
        LATE,
        INVALID_TIME,
        UNDECODABLE,
        FAILED
    }

    public record Cause(Reason reason, String message) {
        /** For an undecodable record, it leaves out the advice on options of the command. */
        static Cause of(QueryException failure) {
            return failure.kind() == QueryException.Kind.UNDECODABLE && failure.getCause() != null
                    ? new Cause(
                            Reason.UNDECODABLE,
                            String.valueOf(failure.getCause().getMessage()))
                    : new Cause(Reason.FAILED, String.valueOf(failure.getMessage()));
        }
    }

    /** The letter gets the current time, because retention could delete a late record at once. */
    ProducerRecord<byte[], byte[]> toRecord(String topic, String group) {
        List<Header> headers = new ArrayList<>(List.of(source.headers().toArray()));
        headers.removeIf(
                header -> header.key().startsWith(PREFIX) || header.key().equals(TOPIC_ID_HEADER));
        headers.add(header("topic", source.topic()));
        headers.add(header("partition", source.partition()));
        headers.add(header("offset", source.offset()));
        headers.add(header("timestamp", source.timestamp()));
        headers.add(header("group", group));
        headers.add(header("reason", cause.reason().name().toLowerCase(Locale.ROOT)));
        headers.add(header("message", Ascii.truncate(cause.message(), MESSAGE_LENGTH_MAX, "...")));
        return new ProducerRecord<>(topic, null, source.key(), source.value(), headers);
    }

    private static Header header(String name, Object value) {
        return new RecordHeader(PREFIX + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }
}
