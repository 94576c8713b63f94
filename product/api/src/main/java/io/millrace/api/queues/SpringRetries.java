package io.millrace.api.queues;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;

/**
 * Removes the state that Spring Kafka's retry topics keep in the headers of a record. With that state, a dead letter that is sent again
 * would have used up its attempts and its timeout, and would return to the dead-letter topic at its first failure.
 */
public final class SpringRetries {
    private static final Set<String> STATE =
            Set.of("retry_topic-attempts", "retry_topic-backoff-timestamp", "retry_topic-original-timestamp");
    private static final Set<String> ORIGIN = Set.of("kafka_original-topic", "kafka_dlt-original-topic");

    private SpringRetries() {}

    /** Returns the headers of a copy. Only a record that returns to the topic in which it first failed starts its retries again. */
    public static Header[] headersOfCopy(Header[] headers, String target) {
        boolean returns = Stream.of(headers)
                .filter(header -> ORIGIN.contains(header.key()))
                .findFirst()
                .filter(origin -> Arrays.equals(origin.value(), Utils.utf8(target)))
                .isPresent();
        return returns
                ? Stream.of(headers)
                        .filter(header -> !STATE.contains(header.key()))
                        .toArray(Header[]::new)
                : headers;
    }
}
