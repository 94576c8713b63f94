/** Copies a running Kafka cluster, and follows it until the clients have moved. */
@NullMarked
package io.millrace.migration.live;

import org.jspecify.annotations.NullMarked;
