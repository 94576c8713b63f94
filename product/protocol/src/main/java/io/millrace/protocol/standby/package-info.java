/** The operations of a standby cluster that commands, checks and metrics use. */
@NullMarked
package io.millrace.protocol.standby;

import org.jspecify.annotations.NullMarked;
