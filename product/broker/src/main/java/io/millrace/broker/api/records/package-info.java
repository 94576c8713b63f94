/**
 * Handlers that delete records, describe producers, and find offsets by timestamp or leader epoch. {@code RecordApis}
 * lists them together with those of Produce and Fetch.
 *
 * <p>ListOffsets waits for the earlier requests of its connection, so that it never reports an end below the records of
 * a fetch before it.
 */
@NullMarked
package io.millrace.broker.api.records;

import org.jspecify.annotations.NullMarked;
