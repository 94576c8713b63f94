/** Owns the temporary directories and files in which queries keep what does not fit into memory. */
@NullMarked
package io.millrace.sql.spill;

import org.jspecify.annotations.NullMarked;
