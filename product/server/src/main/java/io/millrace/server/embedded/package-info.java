/** Runs brokers for the module millrace-embedded, which loads this package with a class loader of its own or starts it as a process. */
@NullMarked
package io.millrace.server.embedded;

import org.jspecify.annotations.NullMarked;
