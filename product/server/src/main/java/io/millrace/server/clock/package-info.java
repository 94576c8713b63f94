/** Connects the broker's clock to its configuration, its log and the file that carries the time across restarts. */
@NullMarked
package io.millrace.server.clock;

import org.jspecify.annotations.NullMarked;
