/** Deletes old restore points, and erases deleted topics from the kept ones. */
@NullMarked
package io.millrace.restore.history;

import org.jspecify.annotations.NullMarked;
