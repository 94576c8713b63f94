/** Limits the heap that the segments of all logs take. */
@NullMarked
package io.millrace.storage.budget;

import org.jspecify.annotations.NullMarked;
