/** Tests that the current version opens the data directories of released versions. */
@NullMarked
package io.millrace.compat.released;

import org.jspecify.annotations.NullMarked;
