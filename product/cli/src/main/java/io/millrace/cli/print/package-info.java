/** Formats records as the lines that commands print. */
@NullMarked
package io.millrace.cli.print;

import org.jspecify.annotations.NullMarked;
