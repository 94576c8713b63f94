/** Reads the dead letters of a share group, counts them, and gives their records back to the group. */
@NullMarked
package io.millrace.queues.redrive;

import org.jspecify.annotations.NullMarked;
