/** Serves share groups to HTTP workers. Locks are at the leaders of the partitions, and a receipt names its lock, so any broker can pass it on. */
@NullMarked
package io.millrace.rest.queue;

import org.jspecify.annotations.NullMarked;
