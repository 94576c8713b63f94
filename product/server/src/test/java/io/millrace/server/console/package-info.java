/** Tests of the console of a running broker. */
@NullMarked
package io.millrace.server.console;

import org.jspecify.annotations.NullMarked;
