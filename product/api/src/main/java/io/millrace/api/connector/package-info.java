/**
 * The messages between the workers of Kafka Connect, brokers and commands, and the verdict on a connector.
 *
 * <p>Brokers never call a worker. The leader of each group of workers writes a {@code ConnectorReport} to one topic, and takes {@code WorkerCall}s
 * from another. Commands and the console reach both through the operations {@code ConnectorList} and {@code ConnectorChange}.
 */
@NullMarked
package io.millrace.api.connector;

import org.jspecify.annotations.NullMarked;
