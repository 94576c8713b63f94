/** Reads the logs that this broker leads for one step of a search, on threads of its own. */
@NullMarked
package io.millrace.find.scan;

import org.jspecify.annotations.NullMarked;
