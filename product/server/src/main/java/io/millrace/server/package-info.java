/**
 * Startup, configuration and shutdown of a broker.
 *
 * <pre>
 * {@link io.millrace.server.BrokerConfig}  what the operator has configured
 * {@link io.millrace.server.BrokerServer}  a running broker, which BrokerStartup opens from the disk upwards:
 *                metadata, logs, replication, coordinators, request handlers, listeners
 * </pre>
 *
 * Requests arrive in {@code network} and are handled in {@code broker.api}; {@code broker.cluster} connects the broker to others.
 */
@NullMarked
package io.millrace.server;

import org.jspecify.annotations.NullMarked;
