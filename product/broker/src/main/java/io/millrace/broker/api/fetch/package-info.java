/**
 * Fetch for consumers and followers, with its sessions, and the copies that a repair requests.
 *
 * <p>A fetch session reads the partitions that have changed ({@code PartitionWatch}), and all of them every five
 * seconds and after a change of the metadata.
 */
@NullMarked
package io.millrace.broker.api.fetch;

import org.jspecify.annotations.NullMarked;
