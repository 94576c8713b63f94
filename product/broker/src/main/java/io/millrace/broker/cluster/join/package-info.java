/**
 * How a broker joins a cluster: {@link io.millrace.broker.cluster.join.JoinClient} sends a {@link
 * io.millrace.broker.cluster.join.JoinRequest} to the client port of another broker, where {@link
 * io.millrace.broker.cluster.join.PeerConnectionRouter} separates such requests from connections of the metadata
 * quorum.
 */
@NullMarked
package io.millrace.broker.cluster.join;

import org.jspecify.annotations.NullMarked;
