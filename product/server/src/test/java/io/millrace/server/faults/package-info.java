/** Starts real brokers on data directories in which one file is damaged. */
@NullMarked
package io.millrace.server.faults;

import org.jspecify.annotations.NullMarked;
