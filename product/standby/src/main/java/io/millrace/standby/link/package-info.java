/** Checks the client settings of a link, and connects with them. */
@NullMarked
package io.millrace.standby.link;

import org.jspecify.annotations.NullMarked;
