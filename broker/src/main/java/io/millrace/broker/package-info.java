/**
 * Startup, configuration and shutdown of a broker.
 *
 * <pre>
 * {@link io.millrace.broker.BrokerConfig}  what the operator has configured
 * {@link io.millrace.broker.BrokerServer}  a running broker, which BrokerStartup opens from the disk upwards:
 *                metadata, logs, replication, coordinators, request handlers, listeners
 * </pre>
 *
 * Requests arrive in {@code network} and are handled in {@code api}; {@code cluster} connects the broker to others.
 */
@NullMarked
package io.millrace.broker;

import org.jspecify.annotations.NullMarked;
