/** Measures the sizes and the traffic of this broker's replicas and its free space, and reports them to the active controller. */
@NullMarked
package io.millrace.broker.load;

import org.jspecify.annotations.NullMarked;
