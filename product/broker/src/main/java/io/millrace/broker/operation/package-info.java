/** The declaration of Millrace's own operations, and the dispatcher that enforces it (decision 0043). */
@NullMarked
package io.millrace.broker.operation;

import org.jspecify.annotations.NullMarked;
