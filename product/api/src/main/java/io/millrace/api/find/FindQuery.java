package io.millrace.api.find;

import java.util.List;
import java.util.Optional;

/**
 * The records that a search looks for. They have to meet all given conditions. An empty text is no condition.
 *
 * @param text occurs in the key, the value or a header, in any case
 * @param trace the trace id in the header {@code traceparent}
 * @param headers each as NAME=VALUE
 * @param where an expression in CEL
 * @param topics names and {@linkplain TopicPattern patterns}; empty for all topics that the user may read
 * @param toMs exclusive
 * @param latest keeps only the last record of the key in each topic
 * @param limit the number of the newest matches to keep
 */
public record FindQuery(
        String text,
        String key,
        String trace,
        List<String> headers,
        String where,
        List<String> topics,
        Optional<Long> fromMs,
        Optional<Long> toMs,
        boolean latest,
        int limit) {
    public static final int LIMIT_MAX = 1_000;

    /** For a request that has a cursor. */
    public static final FindQuery NONE =
            new FindQuery("", "", "", List.of(), "", List.of(), Optional.empty(), Optional.empty(), false, 0);
}
