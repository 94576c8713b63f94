/** Saves a cluster in a file, restores it, and defines the format of that file. */
@NullMarked
package io.millrace.migration.backup;

import org.jspecify.annotations.NullMarked;
