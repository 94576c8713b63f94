/**
 * Connections to other brokers: requests of the Kafka protocol, and blocking sockets for the metadata quorum. With TLS,
 * both ends prove that they know the cluster key before anything else is sent. During a change to TLS, a broker has connections of both kinds.
 */
@NullMarked
package io.millrace.network.peer;

import org.jspecify.annotations.NullMarked;
