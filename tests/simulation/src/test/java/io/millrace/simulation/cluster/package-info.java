/**
 * The simulated cluster. {@link io.millrace.simulation.cluster.Broker} runs the real code of a broker, from request decoding to the log
 * store. Simulated are its threads, disk and network, and the metadata quorum.
 */
@NullMarked
package io.millrace.simulation.cluster;

import org.jspecify.annotations.NullMarked;
