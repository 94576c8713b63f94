/** Brokers whose memory budgets are full. */
@NullMarked
package io.millrace.compat.limits;

import org.jspecify.annotations.NullMarked;
