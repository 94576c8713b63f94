/**
 * The client port: listeners, connections and their limits.
 *
 * <pre>
 * ConnectionAcceptor   accepts connections within the quotas
 * TlsListener, SaslListener   encryption and authentication, where the listener has them
 * Connection           life of one connection, and the choice between client and broker
 * RequestIntake        frames -> requests -> handlers, within the memory limits
 * ResponseQueue        responses, in the order of the requests -> socket
 * </pre>
 *
 * The state of a connection belongs to its event loop. Handlers may complete on any thread.
 *
 * <p>A paused connection is not read, so it sees that the client has closed only after all requests before that ({@code PausableEpoll}).
 *
 * <p>A listener accepts connections at its limit, because they may be a broker's ({@code ConnectionSlots}).
 */
@NullMarked
package io.millrace.network;

import org.jspecify.annotations.NullMarked;
