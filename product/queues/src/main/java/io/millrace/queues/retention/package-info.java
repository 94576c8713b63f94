/** Tells retention which jobs the queues have not finished, so that it spares them on every replica and in the bucket. */
@NullMarked
package io.millrace.queues.retention;

import org.jspecify.annotations.NullMarked;
