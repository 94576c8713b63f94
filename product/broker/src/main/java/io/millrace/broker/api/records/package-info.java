/**
 * Handlers that write, read and delete records, and that find offsets by timestamp or leader epoch.
 *
 * <p>A fetch session reads the partitions that have changed ({@code PartitionWatch}), and all of them every five
 * seconds and after a change of the metadata. ListOffsets waits for the earlier requests of its connection, so that it
 * never reports an end below the records of a fetch before it.
 */
@NullMarked
package io.millrace.broker.api.records;

import org.jspecify.annotations.NullMarked;
