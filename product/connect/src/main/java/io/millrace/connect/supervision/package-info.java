/** The leader of a group of workers watches all its connectors, restarts what has failed, and reports to the brokers. */
@NullMarked
package io.millrace.connect.supervision;

import org.jspecify.annotations.NullMarked;
