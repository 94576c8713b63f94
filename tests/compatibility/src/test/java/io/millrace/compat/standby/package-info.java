/** Two clusters, of which one is the standby of the other. */
@NullMarked
package io.millrace.compat.standby;

import org.jspecify.annotations.NullMarked;
