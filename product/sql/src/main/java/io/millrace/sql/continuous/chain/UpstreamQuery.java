package io.millrace.sql.continuous.chain;

import java.util.Map;

/**
 * Another continuous query, as the committed offsets of its group describe it.
 *
 * @param windowMs 0 for a query without windows
 * @param writtenUntilMs the end of the last window that it has written, if it has windows
 * @param offsets by partition of its input
 * @param timesMs the highest timestamp before each offset, where it is known
 */
public record UpstreamQuery(
        String group,
        String input,
        String output,
        long windowMs,
        long writtenUntilMs,
        Map<Integer, Long> offsets,
        Map<Integer, Long> timesMs) {}
