/** Groups in the console: members, lag and its causes, offset resets. */
@NullMarked
package io.millrace.console.groups;

import org.jspecify.annotations.NullMarked;
