/**
 * Runs the group coordinator on the shard runtime. {@link GroupCoordinatorService} sends requests to the shards.
 * {@link GroupCoordinatorShard} passes them to the classes that serve them. {@link GroupCoordinatorService#create} creates a
 * coordinator.
 */
@NullMarked
package io.millrace.coordinator.group.shard;

import org.jspecify.annotations.NullMarked;
