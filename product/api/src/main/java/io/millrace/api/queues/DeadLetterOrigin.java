package io.millrace.api.queues;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/**
 * The record that a dead letter names in its headers, and the group that has given it up.
 *
 * @param topicId empty in the letters of Apache Kafka, of older brokers, of queries and of connectors
 */
public record DeadLetterOrigin(String group, String topic, String topicId, int partition, long offset) {
    /** Starts the names of Kafka's headers of a dead letter. */
    public static final String HEADER_PREFIX = "__dlq.errors.";

    /** Tells the topic of a letter's record from a later one with the same name. */
    public static final String TOPIC_ID_HEADER = "millrace.dlq.topic.id";

    /** Marks a copy, and names the record that was copied. */
    private static final String REPLAY_HEADER = "millrace.replayed.from";

    private static final String CONNECT_PREFIX = "__connect.errors.";
    private static final Pattern PARTITION = Pattern.compile("\\d{1,9}");
    private static final Pattern OFFSET = Pattern.compile("\\d{1,18}");
    private static final int TOPIC_ID_CHARS = 22;

    /** Empty unless these are the headers of a letter of a share group or a query. Any producer can send them. */
    public static Optional<DeadLetterOrigin> of(Header[] headers) {
        return of(headers, HEADER_PREFIX, text(headers, HEADER_PREFIX + "group"), text(headers, TOPIC_ID_HEADER));
    }

    /** The same for a letter of any kind, also of a sink connector. Empty for a replayed copy, unless that was given up again. */
    public static Optional<DeadLetterOrigin> ofAnyWriter(Header[] headers) {
        if (lastIndex(headers, REPLAY_HEADER)
                > Math.max(lastIndex(headers, CONNECT_PREFIX + "topic"), lastIndex(headers, HEADER_PREFIX + "topic"))) {
            return Optional.empty();
        }
        return isOfConnector(headers)
                ? of(headers, CONNECT_PREFIX, "connect-" + text(headers, CONNECT_PREFIX + "connector.name"), "")
                : of(headers);
    }

    /** Marks the headers of a copy, in place of an earlier mark. */
    public static void markAsReplayed(Headers headers, String topic, int partition, long offset) {
        headers.remove(REPLAY_HEADER).add(REPLAY_HEADER, Utils.utf8(topic + '-' + partition + '@' + offset));
    }

    /** The last writer counts, because a record that was sent again still has the headers of its earlier letter. */
    public static boolean isOfConnector(Header[] headers) {
        return lastIndex(headers, CONNECT_PREFIX + "topic") > lastIndex(headers, HEADER_PREFIX + "topic");
    }

    /** The timestamp of the record, which only the letters of queries and tables name. */
    public static Optional<Long> timestampMs(Header[] headers) {
        return Optional.of(text(headers, HEADER_PREFIX + "timestamp"))
                .filter(text -> OFFSET.matcher(text).matches())
                .map(Long::valueOf);
    }

    private static Optional<DeadLetterOrigin> of(Header[] headers, String prefix, String group, String topicId) {
        String topic = text(headers, prefix + "topic");
        String partition = text(headers, prefix + "partition");
        String offset = text(headers, prefix + "offset");
        return Topic.isValid(topic)
                        && topicId.length() <= TOPIC_ID_CHARS
                        && PARTITION.matcher(partition).matches()
                        && OFFSET.matcher(offset).matches()
                ? Optional.of(new DeadLetterOrigin(
                        group, topic, topicId, Integer.parseInt(partition), Long.parseLong(offset)))
                : Optional.empty();
    }

    private static String text(Header[] headers, String name) {
        int index = lastIndex(headers, name);
        return index < 0 || headers[index].value() == null ? "" : Utils.utf8(headers[index].value());
    }

    private static int lastIndex(Header[] headers, String name) {
        int index = headers.length - 1;
        while (index >= 0 && !headers[index].key().equals(name)) {
            index--;
        }
        return index;
    }
}
