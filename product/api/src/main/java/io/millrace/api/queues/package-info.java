/** Calls about share groups and their dead letters. The module {@code queues} executes them. */
@NullMarked
package io.millrace.api.queues;

import org.jspecify.annotations.NullMarked;
