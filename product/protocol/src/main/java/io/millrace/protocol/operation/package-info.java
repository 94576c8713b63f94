/** The types, the encoding and the client interface of Millrace's own operations (decision 0043). */
@NullMarked
package io.millrace.protocol.operation;

import org.jspecify.annotations.NullMarked;
