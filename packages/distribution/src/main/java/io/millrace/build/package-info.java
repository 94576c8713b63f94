/** Steps of the build. Not part of the program. */
@NullMarked
package io.millrace.build;

import org.jspecify.annotations.NullMarked;
