/** The operations that set up, describe and promote a standby, and the one with which it asks its primary. */
@NullMarked
package io.millrace.standby.operation;

import org.jspecify.annotations.NullMarked;
