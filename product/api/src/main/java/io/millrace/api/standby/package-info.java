/** Calls that create, describe and promote a standby. The module {@code standby} executes them. */
@NullMarked
package io.millrace.api.standby;

import org.jspecify.annotations.NullMarked;
