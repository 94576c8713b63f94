package io.millrace.queues.delivery;

import org.jspecify.annotations.Nullable;

/**
 * The fields of a record that decide when it is delivered.
 *
 * @param key equal for records with the same key; null without a key
 * @param timestampMs negative if the record has none
 */
public record RecordFacts(@Nullable String key, long timestampMs) {}
