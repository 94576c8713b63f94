/** Reports on tiered storage, for the commands, the console and the metrics. */
@NullMarked
package io.millrace.insight.tiering;

import org.jspecify.annotations.NullMarked;
