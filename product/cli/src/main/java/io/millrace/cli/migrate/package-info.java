/** millrace migrate: copies a running Kafka cluster, and follows it until the clients have moved. */
@NullMarked
package io.millrace.cli.migrate;

import org.jspecify.annotations.NullMarked;
