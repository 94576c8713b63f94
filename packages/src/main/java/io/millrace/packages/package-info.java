/** The step of the script {@code packages/assemble} that needs Java. */
@NullMarked
package io.millrace.packages;

import org.jspecify.annotations.NullMarked;
