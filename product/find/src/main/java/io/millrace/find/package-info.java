/** Searches the logs of a broker for keys, headers and text. */
@NullMarked
package io.millrace.find;

import org.jspecify.annotations.NullMarked;
