/** Coverage-guided tests of the code that parses the bytes of clients. */
@NullMarked
package io.millrace.broker.fuzz;

import org.jspecify.annotations.NullMarked;
