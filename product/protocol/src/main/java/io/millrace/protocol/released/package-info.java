/** The encodings that operations had before version 1.0, for older commands and brokers. New operations need nothing here. */
@NullMarked
package io.millrace.protocol.released;

import org.jspecify.annotations.NullMarked;
