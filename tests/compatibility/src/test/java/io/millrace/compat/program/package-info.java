/** Tests of the {@code millrace} command as users run it: from the source tree, the package and README.md. */
@NullMarked
package io.millrace.compat.program;

import org.jspecify.annotations.NullMarked;
