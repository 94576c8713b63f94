/** Decides which records a search wants. */
@NullMarked
package io.millrace.find.match;

import org.jspecify.annotations.NullMarked;
