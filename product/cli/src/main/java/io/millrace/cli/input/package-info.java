/** Decompresses the input of {@code millrace produce}, and splits it into lines, elements of a JSON array or rows of CSV. Holds only one of them in memory. */
@NullMarked
package io.millrace.cli.input;

import org.jspecify.annotations.NullMarked;
