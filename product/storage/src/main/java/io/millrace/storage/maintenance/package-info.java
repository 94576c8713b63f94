/**
 * The work of a log directory that no client waits for: checkpoints, producer snapshots, truncations and deletions. All of it
 * runs on the maintenance thread, because its order decides what a crash can leave.
 */
@NullMarked
package io.millrace.storage.maintenance;

import org.jspecify.annotations.NullMarked;
