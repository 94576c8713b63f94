/** {@code millrace connector}. The commands talk to the brokers only, which pass changes on to the workers. */
@NullMarked
package io.millrace.cli.connector;

import org.jspecify.annotations.NullMarked;
