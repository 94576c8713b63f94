/** Filters records with CEL expressions, and guesses the format of their keys and values. For the console and the command line. */
@NullMarked
package io.millrace.formats;

import org.jspecify.annotations.NullMarked;
