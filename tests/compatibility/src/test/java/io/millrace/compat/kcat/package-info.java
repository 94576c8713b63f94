/** Tests with kcat, the command line client of librdkafka. */
@NullMarked
package io.millrace.compat.kcat;

import org.jspecify.annotations.NullMarked;
