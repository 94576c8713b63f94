/**
 * A client that writes and reads whole batches and does no work for single records, so that a measurement shows the broker.
 * {@code millrace bench} and the benchmarks each give it a {@link io.millrace.protocol.wire.FrameChannel}. The broker does not use it.
 */
@NullMarked
package io.millrace.protocol.wire;

import org.jspecify.annotations.NullMarked;
