/** Produce: validates and appends the batches of producers, and appends those of imports as they are. */
@NullMarked
package io.millrace.broker.api.produce;

import org.jspecify.annotations.NullMarked;
