/**
 * The state that brokers keep in the cluster image for themselves, in typed parts. Clients neither see nor set it.
 *
 * <p>A {@link io.millrace.metadata.state.StatePart} is a table from keys to values. {@code StateParts} declares all of them,
 * {@link io.millrace.metadata.state.ClusterState} holds their entries, and commands carry
 * {@link io.millrace.metadata.state.StateChange}s. The other classes are values.
 */
@NullMarked
package io.millrace.metadata.state;

import org.jspecify.annotations.NullMarked;
